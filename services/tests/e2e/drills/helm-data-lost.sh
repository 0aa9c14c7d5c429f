# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# With the Helm chart, a first install needs no further command. After the loss of all claims, and later of the namespace,
# the cluster serves nothing until the value restore.enabled or wipe decides, and no night deletes a backup. Without
# automatic rollouts, the coordinators have only the rights for the Job init.
helm_up || { not_run "there is no Helm here (HELM)"; return 0; }
client_up
bin/chart "$work/chart.tgz" > /dev/null
uninstall
service_scheme=http
with_values() { # OPTION...
  "$HELM" upgrade --install ashlar "$work/chart.tgz" -n "$namespace" \
    --set-string "image.registry=$REGISTRY,coordinator.tag=$(current_version coordinator),store.tag=$(current_version store)" \
    --set tls.enabled=false,rollout.automatic=false,backup.s3Secret=ashlar-s3 "$@" \
    > "$work/helm.out" 2>&1 || die "helm upgrade: $(tail -3 "$work/helm.out")"
}
use_token() {
  feed_client 'cat > /tmp/curlrc' <<< "header = \"Authorization: Bearer $(kn get secret ashlar-auth -o 'jsonpath={.data.admin-token}' | base64 -d)\""
}

k create namespace "$namespace" > /dev/null
s3_secret
began=$(now_ms)
with_values --wait --timeout=600s
use_token
eventually 60 "first write" put "$(service_url)" drill/lost kept
seen "helm install --wait has ended, and a write is served, after $(ms_since "$began")"
back_up_now backup-now

lose_data_claims
waits_for_decision
backups_survive_31_nights failed
with_values --set restore.enabled=true
kn wait --for=condition=Complete job/restore --timeout=600s > /dev/null || die "no restore: $(kn logs job/restore --tail=5)"
reads "$(service_url)" drill/lost kept || die "the restore has not brought the key back"
seen "after the loss of the claims, no write was served until the restore"
token=$(fencing_token before-wipe)

lose_namespace
s3_secret
with_values
eventually 120 "the chart has made its tokens" kn get secret ashlar-auth
use_token
waits_for_decision
with_values --set "wipe=$(sed -n '1s/.*wipe=//p' "$work/refusal")" --wait --timeout=600s
eventually 120 "first write" put "$(service_url)" drill/new kept
[ "$(status_of drill/lost)" = 404 ] || die "the wiped cluster has an old key"
[ "$(fencing_token after-wipe)" -gt "$token" ] || die "a fencing token is not above $token"
seen "after the loss of the namespace, no write was served until the wipe"
backups_survive_31_nights succeeded

"$HELM" uninstall ashlar -n "$namespace" > /dev/null 2>&1
in_client ': > /tmp/curlrc'
lose_namespace
k delete namespace "$namespace" > /dev/null
[ -z "$s3_server" ] || s3_down
[ -z "$next_drill" ] || next_drill_uninstalls || reinstall
