# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout has the variables of the overlay, and the commands
# Automatic canaries, with which the leading coordinator runs the stores' rollout. Sourced by bin/rollout.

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

# Sets `health_cause` and `cluster_trouble` from the coordinators' report, as Argo CD's health check reads it. Both are
# empty for a healthy cluster.
read_health() {
  local fields generation revisions reported health cause message seen='.metadata.annotations.status\.ashlar\.dev/health'
  health_cause='' cluster_trouble="cannot read the StatefulSet coordinator in $namespace"
  fields=$(kube -n "$namespace" get statefulset coordinator -o "jsonpath={.metadata.generation}|\
{.status.currentRevision} {.status.updateRevision}|{$seen-generation} {$seen-revision}|{$seen}|{$seen-cause}|{$seen-message}") || return 0
  IFS='|' read -r generation revisions reported health cause message <<< "$fields"
  cluster_trouble=''
  [[ -n $health && " $revisions " == *" ${reported#* } "* ]] || return 0
  if [ "${reported% *}" != "$generation" ]; then
    cluster_trouble="waiting for the leading coordinator's report"
  elif [ "$health" != healthy ]; then
    health_cause=$cause cluster_trouble="the cluster is $health: $message"
  fi
}

# Such as `store:1.2.0 store:1.1.0`. The annotation outlives a switch to another mode.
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
  skip="If this commit is the fix, raise ashlar.dev/rollout-skip in $production/settings.yaml, commit and push"
  read_rollout
  [ "$rollout_phase" != complete ] || return 0
  trouble="the rollout is $rollout_text"
  case $rollout_phase:$rollout_step in
    'rejected:taking back') ;;
    'progressing:waiting to start')
      [[ $rollout_text != *store-* ]] || trouble+=". $skip"
      ;;
    rejected:*) given_up="Git still has this revision: push a fix, or run $(printed rollback) or git revert" ;;
    held:*) given_up="It continues when the cause is gone (docs/operations/automatic.md). $skip" ;;
  esac
  return 1
}

# In a stopped cluster, the coordinators' last verdict counts.
is_rejected() {
  read_rollout
  [[ $rollout_phase == rejected || ($mode == stopped && $last_phase == rejected) ]]
}

refuse_rejected_revision() { # MODE that would start it
  ! is_rejected || [ -n "$force" ] ||
    die "the last revision was rejected, and $1 would give it to all stores: revert its commit first, or set FORCE=1; nothing was changed"
  [ "$rollout_phase" != unknown ] || say "warning: the rollout is $rollout_text. $1 starts the revision in git, even a rejected one"
}
