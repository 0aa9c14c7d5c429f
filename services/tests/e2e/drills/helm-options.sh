# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The Helm chart with etcd's port, a keyspace, TLS and backups: an upgrade under load fails no request, and after the loss
# of all data the chart restores the keys of both APIs from its backup. Argo CD takes over at the end.
helm_up || { not_run "there is no Helm here (HELM)"; return 0; }
client_up
bin/chart "$work/chart.tgz" > /dev/null
uninstall
old=$(current_version store) new=$old-options
retag ashlar/store "$old" "$new"
with_options() { # VALUES: those of --set, besides the options of this drill
  "$HELM" upgrade --install ashlar "$work/chart.tgz" -n "$namespace" \
    --set-string "image.registry=$REGISTRY,coordinator.tag=$(current_version coordinator)" \
    --set etcd.keyspaces.team-a.quota=64MiB,etcd.keyspaces.team-a.retention=1h,backup.s3Secret=none,rollout.automatic=false --set "$1" \
    > "$work/helm.out" 2>&1 || die "helm upgrade: $(tail -3 "$work/helm.out")"
  for service in coordinator store; do kn rollout status "statefulset/$service" --timeout=600s > /dev/null; done
}
team() { # CALL BODY EXPECTED: of etcd's JSON gateway in the keyspace
  local response
  response=$(http POST "https://team-a.$namespace.svc:2379/v3/kv/$1" "$2" | tr -d ' \n')
  [[ $response == 200*"$3"* ]] || { echo "$response"; return 1; }
}

k create namespace "$namespace" > /dev/null
change_secret tls/make-certificates # the Job leaves this Secret alone
with_options "store.tag=$old"
connect_to_release
eventually 120 "first write" put "$(service_url)" drill/options kept
eventually 180 "a put in the keyspace" team put '{"key":"a2V5","value":"a2VwdA=="}' revision
seen "both APIs take writes over TLS"

load_start options
with_options "store.tag=$new"
load_clean options

kn create job backup-now --from=cronjob/backup > /dev/null
kn wait --for=condition=Complete job/backup-now --timeout=300s > /dev/null || die "no backup: $(kn logs job/backup-now --tail=5)"
kn delete job backup-now > /dev/null
with_options "store.tag=$new,stopped=true"
eventually 240 "all pods are gone" no_pods
with_options "store.tag=$new,stopped=true,restore.enabled=true"
kn wait --for=condition=Complete job/verify-backup --timeout=300s > /dev/null || die "not verified: $(kn logs job/verify-backup --tail=5)"
delete_data_claims
with_options "store.tag=$new,restore.enabled=true"
kn wait --for=condition=Complete job/restore --timeout=600s > /dev/null || die "no restore: $(kn logs job/restore --tail=5)"
eventually 60 "the key is back" reads "$(service_url)" drill/options kept
eventually 60 "the key of the keyspace is back" team range '{"key":"a2V5"}' a2VwdA==
seen "restored: $(kn logs job/restore --tail=1)"

"$HELM" uninstall ashlar -n "$namespace" > /dev/null 2>&1
service_scheme=http
in_client ': > /tmp/curlrc'
delete_namespace
next_drill_uninstalls || reinstall
