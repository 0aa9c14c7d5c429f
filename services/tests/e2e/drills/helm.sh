# The Helm chart instead of Argo CD: `helm install` brings up a cluster that asks for tokens. `helm upgrade` changes its version under load, and
# no request fails. After `helm uninstall` the claims are there, and a new installation has all data. Argo CD takes over at the end.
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
  "$HELM" "$command" ashlar "$chart" -n "$namespace" --set "image.registry=$REGISTRY,image.tag=$tag" "$@" > "$work/helm.out" 2>&1 || die "helm $command: $(tail -3 "$work/helm.out")"
  for service in coordinator store; do kn rollout status "statefulset/$service" --timeout=600s > /dev/null; done
}
token() { kn get secret ashlar-auth -o 'jsonpath={.data.admin-token}' | base64 -d; }

began=$(now_ms)
helm_run install "$old" --create-namespace
in_client "echo 'header = \"Authorization: Bearer $(token)\"' > /tmp/curlrc"
eventually 120 "first write" put "$(service_url)" drill/helm kept
seen "a write is acknowledged $(ms_since "$began") after helm install"
[ "$(in_client "curl -s -o /dev/null -w '%{http_code}' $(service_url)/v1/kv/drill/helm")" = 401 ] || die "a request without a token was answered"
secret=$(token)

load_start helm
began=$(now_ms)
helm_run upgrade "$old-helm"
seen "another version runs $(ms_since "$began") after helm upgrade"
load_clean helm
[ "$(token)" = "$secret" ] || die "the upgrade has made other tokens"

"$HELM" uninstall ashlar -n "$namespace" > /dev/null 2>&1
eventually 240 "all pods are gone" no_pods
helm_run install "$old"
eventually 120 "the key is there" reads "$(service_url)" drill/helm kept
seen "after helm uninstall and install the data and the tokens are there"

"$HELM" uninstall ashlar -n "$namespace" > /dev/null 2>&1
in_client ': > /tmp/curlrc'
delete_namespace
next_drill_uninstalls || reinstall
