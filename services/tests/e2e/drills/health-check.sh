# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Argo CD's own interpreter runs gitops/argocd/health.yaml on reports of the coordinators, also on outdated ones.
on_test_cluster || return 0
printf '%s\n' 'apiVersion: v1' 'kind: ConfigMap' 'metadata: {name: argocd-cm}' | cat - gitops/argocd/health.yaml > "$work/argocd-cm.yaml"

is_judged() { # CASE PATTERN; reads the StatefulSet
  local shown
  { printf '%s\n' 'apiVersion: apps/v1' 'kind: StatefulSet'; cat; } > "$work/set.yaml"
  shown=$(argocd_cli admin settings resource-overrides health "$work/set.yaml" --argocd-cm-path "$work/argocd-cm.yaml" < /dev/null 2>&1) ||
    die "the health check fails: $shown"
  [[ $shown =~ STATUS:\ $2 ]] || die "$1: expected $2, got $shown"
}

# The revision `ours` has written the report, at generation 7. It has a quorum only if that many pods were ready then.
while read -r reported quorum ready replicas generation current update expected; do
  is_judged "$reported $quorum $ready $replicas $generation $current $update" "$expected" << Y
metadata:
  name: coordinator
  generation: $generation
  annotations:
    status.ashlar.dev/health: $reported
    status.ashlar.dev/health-message: the cure
    status.ashlar.dev/health-generation: '7'
    status.ashlar.dev/health-revision: ours
    status.ashlar.dev/health-quorum: '${quorum#-}'
spec: {replicas: $replicas}
status: {observedGeneration: $generation, replicas: $ready, readyReplicas: $ready, currentRevision: $current, updateRevision: $update}
Y
done << Y
healthy     2 3 3 7 ours  ours  Healthy
healthy     2 3 3 7 other ours  Progressing
healthy     2 3 3 9 ours  ours  Progressing.*to report
progressing 2 3 3 7 ours  ours  Progressing.*the cure
unheard-of  2 3 3 7 ours  ours  Progressing
degraded    2 3 3 7 ours  ours  Degraded.*the cure
degraded    2 3 3 7 ours  other Degraded
degraded    2 3 3 7 other ours  Degraded
degraded    2 3 3 9 ours  ours  Progressing.*to report
degraded    2 0 0 8 ours  ours  Suspended
degraded    2 2 0 8 ours  ours  Progressing.*to stop
degraded    2 3 3 7 other other Healthy
progressing 2 3 3 8 other other Healthy
healthy     2 2 3 7 ours  other Progressing
healthy     2 1 3 7 ours  ours  Degraded.*1 of 3 are ready
healthy     2 0 3 8 ours  other Degraded.*no quorum
degraded    2 0 3 7 ours  ours  Degraded.*no quorum.*the cure
healthy     2 0 3 9 ours  ours  Progressing.*to report
progressing - 0 3 7 ours  ours  Progressing.*the cure
degraded    - 0 3 7 ours  ours  Degraded.*the cure
healthy     1 1 3 8 ours  ours  Progressing
healthy     2 1 1 8 ours  ours  Progressing
healthy     3 2 3 8 ours  other Progressing
healthy     1 0 1 8 ours  other Progressing
healthy     1 0 1 7 ours  ours  Degraded
Y

# Without a report. Another application's StatefulSet is judged as by the built-in check.
while read -r application ready replicas expected; do
  is_judged "$application $ready $replicas" "$expected" << Y
metadata: {name: store, generation: 1}
spec: {replicas: $replicas, selector: {matchLabels: {app.kubernetes.io/part-of: $application}}}
status: {observedGeneration: 1, replicas: $ready, readyReplicas: $ready}
Y
done << Y
ashlar 0 0 Suspended
ashlar 0 3 Progressing
ashlar 3 3 Healthy
shop   0 0 Healthy
shop   0 3 Progressing
shop   3 3 Healthy
Y
