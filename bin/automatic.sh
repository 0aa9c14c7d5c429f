# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout has the variables of the overlay, and the commands
# The environment `automatic`, in which the leading coordinator runs the stores' rollout. Sourced by bin/rollout.

is_automatic() { [[ $environment == automatic && $service == store ]]; }
rollout_settings() { echo "$overlay/automatic.yaml"; }

# Sets `rollout_phase`, `rollout_step`, `rollout_text` and `rollout_figures` from the stores' StatefulSet. The phase is
# `pending` until the coordinator has seen the pod template, a retry and a skip; `last_phase` is the one that it wrote.
read_rollout() {
  local fields current wanted found retry retried skip skipped message
  local seen='.metadata.annotations.status\.ashlar\.dev' stated='.metadata.annotations.ashlar\.dev/rollout'
  fields=$(kube -n "$namespace" get statefulset store --request-timeout=10s -o "jsonpath={.status.currentRevision}|\
{.metadata.generation} {.status.updateRevision}|{.status.observedGeneration} {$seen/revision}|{$stated-retry}|{$seen/retry}|\
{$stated-skip}|{$seen/skip}|{$seen/phase}|{$seen/step}|{$seen/figures}|{$seen/message}") || fields=''
  IFS='|' read -r current wanted found retry retried skip skipped rollout_phase rollout_step rollout_figures message <<< "$fields"
  last_phase=$rollout_phase rollout_text="$rollout_phase, $rollout_step${message:+: $message}"
  if [ -z "$fields" ]; then
    rollout_phase=unknown rollout_text="unknown, since kubectl cannot read the StatefulSet store in $namespace"
  elif [[ $wanted != "$found" || ($rollout_phase == complete && $current != "${wanted#* }") ||
    ($rollout_step != misconfigured && "${retry:-0} ${skip:-0}" != "$retried $skipped") ]]; then
    rollout_phase=pending rollout_text='waiting for the leading coordinator' rollout_figures=''
  fi
}

# Such as `store:1.2.0 store:1.1.0`. The annotation outlives a switch to another environment.
completed_images() {
  kube -n "$namespace" get statefulset store --request-timeout=10s -o 'jsonpath={.metadata.annotations.status\.ashlar\.dev/completed}'
}

# Such as `10Gi: refused: data-store-0 ...`; nothing unless the coordinator grows the claims.
disks_status() {
  local seen='.metadata.annotations.status\.ashlar\.dev' text
  text=$(kube -n "$namespace" get statefulset store --request-timeout=10s \
    -o "jsonpath={$seen/disk-size}: {$seen/disks}: {$seen/disks-message}") || return 0
  [[ $text == :* ]] || echo "${text%: }"
}

# Once Argo CD has applied our commit: whether its rollout is complete. Otherwise sets `trouble`, and `given_up` if waiting
# will not help.
rollout_complete() {
  local skip
  skip="If this commit is the fix, raise ashlar.dev/rollout-skip in $(rollout_settings), commit and push"
  read_rollout
  [ "$rollout_phase" != complete ] || return 0
  trouble="the rollout is $rollout_text"
  case $rollout_phase:$rollout_step in
    'rejected:taking back') ;;
    'progressing:waiting to start')
      [[ $rollout_text != *store-* ]] || trouble+=". $skip"
      ;;
    rejected:*) given_up="Git still has this revision: push a fix, or run $make rollback or git revert" ;;
    held:*) given_up="It continues when the cause is gone (docs/operations/automatic.md). $skip" ;;
  esac
  return 1
}

# Other coordinators would never lower the partition, and the probes need a keyspace.
refuse_automatic() {
  local pods pod format
  grep -qF ashlar.dev/rollout "$tree/apps/current/store.yaml" ||
    die "Argo CD would undo each step: copy ignoreDifferences of gitops/apps/current/store.yaml to $tree/apps/current/store.yaml; nothing was changed"
  grep -qF ashlar.dev/stopped "$tree/overlays/stopped/store/replicas.yaml" ||
    die "no store would start after a stop: copy gitops/overlays/stopped/store/replicas.yaml to $tree/overlays/stopped/store; nothing was changed"
  [ -z "$force" ] || return 0
  pods=$(kube -n "$namespace" get pods -l app.kubernetes.io/name=coordinator -o 'jsonpath={.items[*].metadata.name}') ||
    die "kubectl cannot read the coordinators, whose version automatic depends on: set KUBECONFIG, or FORCE=1; nothing was changed"
  if [ -z "$pods" ] && grep -Eq 'coordinator:0\.[123]\.0' "$tree/overlays/rolling/coordinator/version.yaml"; then
    die "automatic needs coordinators of 0.4.0 or later, and $tree/overlays/rolling/coordinator/version.yaml names older ones; nothing was changed"
  fi
  for pod in $pods; do
    metrics_of "$pod" > "$scratch/read"
    [ -s "$scratch/read" ] || die "cannot read the metrics of $pod: try again when it runs, or set FORCE=1; nothing was changed"
    format=$(sed -n 's/^ashlar_cluster_data_format \([0-9]*\).*/\1/p' "$scratch/metrics")
    [ -n "$format" ] ||
      die "automatic needs coordinators of 0.4.0 or later, and $pod is older: $make release SERVICE=coordinator VERSION=... comes first; nothing was changed"
    [ "$format" -ge 4 ] || die "automatic needs data format 4, and $pod reports $format: ashlar finalize comes first; nothing was changed"
  done
  stop_forwards
}

refuse_rejected_revision() { # ENVIRONMENT that would start it
  read_rollout
  [ "$rollout_phase" != unknown ] || say "warning: the rollout is $rollout_text. $1 starts the revision in git, even a rejected one"
  [ "${running##*/}" != stopped ] || rollout_phase=$last_phase
  [[ $rollout_phase != rejected || -n $force ]] ||
    die "the last revision was rejected, and $1 would give it to all stores: revert its commit first, or set FORCE=1; nothing was changed"
}
