# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A bad value in a generated ConfigMap is rejected with its cause. The old ConfigMap stays, so an old pod can restart, and
# a corrected value then reaches all stores.
in_production || return 0
stage_begin
push_election() {
  edit kustomization.yaml "s|ASHLAR_ELECTION_MS=[0-9]*|ASHLAR_ELECTION_MS=$1|"
  push_revision "Election timeout of $1 ms"
}
others=$(old_pods)
push_election 2
is_taken_back "$(current_version store)" "$others" 'exit code'
eventually 120 "Argo CD shows the rejection" health_is Degraded
uid=$(pod_field store-1 '{.metadata.uid}')
kn delete pod store-1 --wait=false > /dev/null
eventually 240 "store-1 starts with the old ConfigMap" pod_replaced store-1 "$uid"
push_election 2000
rollout_ends ^complete
becomes_healthy
settings=$(pod_field store-0 '{.spec.containers[0].envFrom[0].configMapRef.name}')
[ "$(kn get configmap "$settings" -o 'jsonpath={.data.ASHLAR_ELECTION_MS}')" = 2000 ] || die "store-0 lacks the corrected value"
writers_clean
