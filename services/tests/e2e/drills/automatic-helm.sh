# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# `rollout.automatic` of the chart, with TLS: a changed setting reaches all stores by `helm upgrade`, and no request
# fails. Helm can take the partition back afterwards.
helm_up || { not_run "there is no Helm here (HELM)"; return 0; }
client_up
make -s chart > /dev/null
uninstall
helm_apply() { # [ARGUMENTS]
  "$HELM" upgrade --install ashlar "target/dist/ashlar-chart-$built_version.tgz" -n "$namespace" \
    --set "image.registry=$REGISTRY,backup.s3Secret=none,backup.enabled=false" \
    --set "rollout.soak=$drill_soak,rollout.thresholds=$drill_thresholds" "$@" > "$work/helm.out" 2>&1 ||
    die "helm: $(tail -3 "$work/helm.out")"
}
helm_apply --create-namespace --wait
connect_to_release
eventually 120 "first write" put "$(service_url)" drill/helm kept

load_start setting
began=$(now_ms)
helm_apply --set store.env.ASHLAR_CONCURRENCY_MAX=4000
rollout_ends ^complete
[ "$(kn get pod store-{0,1,2} -o 'jsonpath={..env[?(@.name=="ASHLAR_CONCURRENCY_MAX")].value}')" = '4000 4000 4000' ] ||
  die "a store lacks the setting"
figures=$(set_field '{.metadata.annotations.status\.ashlar\.dev/figures}')
[[ $figures == *'rounds passed'* ]] || die "the setting was not judged"
seen "all stores have the setting $(ms_since "$began") after helm upgrade; $figures"
load_clean setting

helm_apply --set store.env.ASHLAR_CONCURRENCY_MAX=4000,rollout.automatic=false
[ "$(set_field '{.spec.updateStrategy.rollingUpdate.partition}')" = 0 ] || die "Helm has not taken the partition back"

service_scheme=http
in_client ': > /tmp/curlrc'
delete_namespace
[ -z "$next_drill" ] || next_drill_uninstalls || reinstall
