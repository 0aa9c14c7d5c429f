# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# Point-in-time recovery by commits: docs/operations/point-in-time.md. One commit adds a Job that turns the archive into a
# backup in the claim `backup`, and names that file for the restore Job. `switch` takes both out again.

recover() { # TIME [TIMELINE [EXCLUDE [DISK]]]
  local at=${1:-} timeline=${2:-} exclude=${3:-} disk=${4:-} target
  local clock='[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]{1,9})?'
  [[ ! $at =~ ^$clock$ ]] || die "$at has no time zone: add Z for UTC, or an offset such as +01:00; nothing was changed"
  [[ $at =~ ^(latest|$clock(Z|[+-][0-9]{2}:[0-9]{2}))$ ]] ||
    die "'$at' is not a time: $make recover AT=2027-01-31T14:05:09Z, or AT=latest; nothing was changed"
  [[ $timeline =~ ^([0-9a-f]{8}-[0-9]{1,9})?$ ]] ||
    die "'$timeline' is not a timeline of 'ashlar recover --list', such as 4b9f3f0e-1; nothing was changed"
  [[ $exclude =~ ^([-a-z0-9]+(,[-a-z0-9]+)*)?$ ]] ||
    die "'$exclude' is not a list of keyspaces, such as EXCLUDE=team-a,team-b; nothing was changed"
  [[ $disk =~ ^([1-9][0-9]{0,5}[MGT]i)?$ ]] || die "'$disk' is not a size, such as DISK=20Gi; nothing was changed"
  [ "$running_environment" != recovery ] ||
    die "a restore may be reading the last recovery: $make switch TO=stopped first; nothing was changed"
  refuse_recovery
  if can_see_jobs && ! kube -n "$namespace" get pvc backup > /dev/null; then
    die "$namespace has no claim 'backup' for the file: $claim_advice; nothing was changed"
  fi
  refuse_terminating_claim
  begin "${recovery_files[@]}"
  target="$at${timeline:+ of $timeline}${exclude:+ without $exclude}${disk:+ on $disk}"
  if [ "$(recovery_target)" = "$target" ] && recovery_has_image && ! is_outdated; then
    say "the recovery of $at is committed already"
  else
    request_recovery "$at" "$timeline" "$exclude" "$disk" "$target"
  fi
  again="$(recover_command "$@") again, which only waits"
  await_recovery "$at" "$timeline" "$exclude" "$disk"
}

recover_command() { echo "$make recover AT=$1${2:+ TIMELINE=$2}${3:+ EXCLUDE=$3}${4:+ DISK=$4}"; }

# Turns the option that a refusal of the Job recommends into commands of make.
advise_recovery() { # REFUSAL TIME TIMELINE EXCLUDE DISK
  local name
  if [[ $1 == *--timeline* ]]; then
    say "choose a timeline:"
    while read -r name; do
      echo "  $(recover_command "$2" "$name" "$4" "$5")"
    done < <(grep -oE '[0-9a-f]{8}-[0-9]+' <<< "$1")
  elif [[ $1 =~ --exclude-keyspaces\ ([-a-z0-9,]+) ]]; then
    name=${BASH_REMATCH[1]}
    say "to recover all other data:"
    echo "  $(recover_command "$2" "$3" "$name" "$5")"
  fi
}

can_see_jobs() { kube -n "$namespace" get jobs -o name > /dev/null; }

# Finished pods keep a deleted claim from going away, and no new pod can mount it.
refuse_terminating_claim() {
  local deleted
  deleted=$(kube -n "$namespace" get pvc backup -o 'jsonpath={.metadata.deletionTimestamp}') || return 0
  [ -z "$deleted" ] ||
    die "the claim 'backup' is terminating; nothing was changed. Delete the pods that hold it, and wait for the new claim:
  kubectl -n $namespace delete pods -l 'app.kubernetes.io/name in (store-backup,store-recover)'"
}

# Whether the committed Job has succeeded so long ago that `latest` is no longer true, or into a claim that is gone.
is_outdated() {
  local ended claimed hour_ago=$(($(date +%s) - 3600)) format=+%Y-%m-%dT%H:%M:%SZ
  ended=$(kube -n "$namespace" get job "$(recovery_job)" -o 'jsonpath={.status.completionTime}') || return 1
  claimed=$(kube -n "$namespace" get pvc backup -o 'jsonpath={.metadata.creationTimestamp}') || true
  hour_ago=$(date -u -d "@$hour_ago" $format 2> /dev/null || date -u -r "$hour_ago" $format)
  [[ -n $ended && ($ended < $hour_ago || $ended < $claimed) ]]
}

# The steps that delete disks are printed only for a Job that has succeeded.
await_recovery() { # TIME TIMELINE EXCLUDE DISK
  local job until=$((SECONDS + wait_s)) shown='' conditions line
  job=$(recovery_job) || exit
  if [ "$wait_s" = 0 ] || ! can_see_jobs; then
    say "the backup is not verified yet: delete nothing until the Job $job in $namespace is Complete. $again"
    return
  fi
  while true; do
    conditions=$(kube -n "$namespace" get job "$job" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}') ||
      conditions=missing
    line=$(recovery_progress "$job" "$conditions")
    [ "$line" = "$shown" ] || say "$line"
    shown=$line
    [[ " $conditions " != *' Complete '* ]] || break
    if [[ " $conditions " == *' Failed '* ]]; then
      withdraw_recovery
      commit "Withdraw the failed recovery" "$line" 'recover withdrawn' "${recovery_files[@]}"
      advise_recovery "$line" "$@"
      die "there is no backup of that time, so delete nothing. The cluster was not changed"
    fi
    [ $SECONDS -lt $until ] || die "not done after $wait_s s, so delete nothing yet. To continue: $again"
    sleep 1
  done
  cat << END
rollout: the backup is verified. These steps replace the cluster with it, and discard all later writes:
  $make switch TO=stopped
  $(step_after_stop)
  $make switch TO=recovery
  $make switch TO=$(usual_environment)
Stop the clients first: the restore refuses a cluster with keys. If a canary is running, $make rollback after the first step.
To keep the cluster as it is, run only the last step.
END
}

# The command that deletes the claims of stores and coordinators. It names them, since a label may be on `backup` too.
claim_deletion() {
  local claims
  claims=$(kube -n "$namespace" get pvc -o name) ||
    { echo "# delete the claims data-store-N and data-coordinator-N by name; kubectl cannot list them from here"; return; }
  claims=$(sed -nE 's/^.*[/](data-(store|coordinator)-[0-9]+)$/\1/p' <<< "$claims" | xargs)
  if [ -n "$claims" ]; then echo "kubectl -n $namespace delete pvc $claims"; else echo "# no store or coordinator has a claim"; fi
}

# The newest line of the Job's log, or why it has none.
recovery_progress() { # JOB CONDITIONS
  local pod line
  [ "$2" != missing ] || { echo "waiting for Argo CD to create the Job $1"; return; }
  pod=$(kube -n "$namespace" get pods -l "job-name=$1" --sort-by=.metadata.creationTimestamp -o name | tail -n 1) || true
  line=$(kube -n "$namespace" logs "$pod" --tail=1) || true
  echo "${line:-the Job $1 has no output yet: kubectl -n $namespace describe ${pod:-job/$1}}"
}
