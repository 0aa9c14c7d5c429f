# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Argo CD's own interpreter runs gitops/argocd/health.yaml on reports of the coordinators, also on outdated ones.
on_test_cluster || return 0
printf '%s\n' 'apiVersion: v1' 'kind: ConfigMap' 'metadata: {name: argocd-cm}' | cat - gitops/argocd/health.yaml > "$work/argocd-cm.yaml"

# The revision `ours` has written the report, at generation 7.
while read -r reported replicas generation current update expected; do
  cat > "$work/set.yaml" << Y
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
  generation: $generation
  annotations:
    status.ashlar.dev/health: $reported
    status.ashlar.dev/health-message: the cure
    status.ashlar.dev/health-generation: '7'
    status.ashlar.dev/health-revision: ours
spec: {replicas: $replicas}
status: {observedGeneration: $generation, readyReplicas: $replicas, currentRevision: $current, updateRevision: $update}
Y
  shown=$(argocd_cli admin settings resource-overrides health "$work/set.yaml" --argocd-cm-path "$work/argocd-cm.yaml" < /dev/null 2>&1) ||
    die "the health check fails: $shown"
  [[ $shown =~ STATUS:\ $expected ]] || die "$reported $replicas $generation $current $update: expected $expected, got $shown"
done << Y
healthy     3 7 ours  ours  Healthy
healthy     3 7 other ours  Progressing
healthy     3 9 ours  ours  Progressing.*to report
progressing 3 7 ours  ours  Progressing.*the cure
unheard-of  3 7 ours  ours  Progressing
degraded    3 7 ours  ours  Degraded.*the cure
degraded    3 7 ours  other Degraded
degraded    3 7 other ours  Degraded
degraded    3 9 ours  ours  Progressing.*to report
degraded    0 8 ours  ours  Healthy
degraded    3 7 other other Healthy
progressing 3 8 other other Healthy
Y
