# The Helm chart with its defaults: one `helm install` brings up a cluster with tokens, TLS and backups. `helm upgrade` changes its version under
# load, and no request fails. A rollback revives no token, and a renewal keeps the CA. After `helm uninstall` the claims are there, and a new
# installation has all data. Argo CD takes over at the end.
helm_up || { not_run "there is no Helm here (HELM)"; return 0; }
client_up
make -s chart > /dev/null
chart=$(ls -t target/dist/ashlar-chart-*.tgz | head -1)
uninstall
# The chart has one version for both services.
old=$(current_version store)
retag ashlar/coordinator "$(current_version coordinator)" "$old"
retag ashlar/store "$old" "$old-helm"
retag ashlar/coordinator "$old" "$old-helm"
helm_run() { # COMMAND TAG [ARGUMENTS]
  local command=$1 tag=$2
  shift 2
  "$HELM" "$command" ashlar "$chart" -n "$namespace" --set "image.registry=$REGISTRY,image.tag=$tag,backup.s3Secret=none" \
    --set "rollout.soak=$drill_soak,rollout.thresholds=$drill_thresholds" "$@" > "$work/helm.out" 2>&1 || die "helm $command: $(tail -3 "$work/helm.out")"
  for service in coordinator store; do kn rollout status "statefulset/$service" --timeout=600s > /dev/null; done
}
secret_files() { kn get secrets ashlar-{auth,tls} -o 'jsonpath={.items[*].data}' | not_empty Secrets; }

began=$(now_ms)
helm_run install "$old" --create-namespace
connect_to_release
eventually 120 "first write" put "$(service_url)" drill/helm kept
seen "a write is acknowledged $(ms_since "$began") after helm install"
[ "$(in_client "curl -s --cacert /tmp/ca.crt -o /dev/null -w '%{http_code}' $(service_url)/v1/kv/drill/helm")" = 401 ] || die "a request without a token was answered"
back_up_now backup-helm
kn delete job backup-helm > /dev/null

change_secret auth/make-tokens leaver:admin
helm_run upgrade "$old"
authority=$(release_secret ashlar-tls ca.crt)
change_secret auth/make-tokens --remove leaver
change_secret tls/make-certificates
[ "$(release_secret ashlar-tls ca.crt)" = "$authority" ] || die "the renewal has replaced the CA"
secrets=$(secret_files)
"$HELM" rollback ashlar -n "$namespace" > /dev/null
[ "$(secret_files)" = "$secrets" ] || die "the rollback has changed a Secret"
seen "a rollback leaves a revoked token and a renewed certificate as they are"

load_start helm
began=$(now_ms)
helm_run upgrade "$old-helm"
rollout_ends ^complete
all_stores_run "$old-helm"
seen "another version runs $(ms_since "$began") after helm upgrade"
load_clean helm
[ "$(secret_files)" = "$secrets" ] || die "the upgrade has changed a Secret"

"$HELM" uninstall ashlar -n "$namespace" > /dev/null 2>&1
eventually 240 "all pods are gone" no_pods
helm_run install "$old"
eventually 120 "the key is there" reads "$(service_url)" drill/helm kept
seen "after helm uninstall and install the data and the tokens are there"

"$HELM" uninstall ashlar -n "$namespace" > /dev/null 2>&1
service_scheme=http
in_client ': > /tmp/curlrc'
delete_namespace
[ -z "$next_drill" ] || next_drill_uninstalls || reinstall
