# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# Point-in-time recovery by commits: docs/operations/restore.md. One commit adds a Job that turns the archive into a
# backup in the claim `backup`, and names that file for the restore Job. `switch` takes both out again.

recover() { # TIME [TIMELINE [EXCLUDE [DISK]]]
  set -- "${1:-}" "${2:-}" "${3:-}" "${4:-}"
  start_recovery "$@"
  again="$(printed recover "$@")$repeated, which only waits"
  if [ "$wait_s" = 0 ] || ! can_see_jobs; then
    say "the backup is not verified yet: delete nothing until the Job $(recovery_job) in $namespace is Complete. $again"
  elif await_recovery "$wait_s"; then
    steps_after_recovery # they delete disks, so only a Job that has succeeded leads here
  else
    advise_recovery "$@"
    die "there is no backup of that time, so delete nothing. The cluster was not changed"
  fi
}

start_recovery() { # TIME TIMELINE EXCLUDE DISK
  local at=$1 timeline=$2 exclude=$3 disk=$4 target
  local clock='[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]{1,9})?'
  [[ ! $at =~ ^$clock$ ]] || die "$at has no time zone: add Z for UTC, or an offset such as +01:00; nothing was changed"
  [[ $at =~ ^(latest|$clock(Z|[+-][0-9]{2}:[0-9]{2}))$ ]] ||
    die "'$at' is not a time: give one such as 2027-01-31T14:05:09Z, or latest; nothing was changed"
  [[ $timeline =~ ^([0-9a-f]{8}-[0-9]{1,9})?$ ]] ||
    die "'$timeline' is not a timeline of 'ashlar recover --list', such as 4b9f3f0e-1; nothing was changed"
  [[ $exclude =~ ^([-a-z0-9]+(,[-a-z0-9]+)*)?$ ]] ||
    die "'$exclude' is not a list of keyspaces, such as EXCLUDE=team-a,team-b; nothing was changed"
  [[ $disk =~ ^([1-9][0-9]{0,5}[MGT]i)?$ ]] || die "'$disk' is not a size, such as DISK=20Gi; nothing was changed"
  [ "$mode" != recovery ] ||
    die "a restore may be reading the last recovery: $(printed switch stopped) first; nothing was changed"
  if can_see_jobs && ! kube -n "$namespace" get pvc backup > /dev/null; then
    die "$namespace has no claim 'backup' for the file: Argo CD creates it with the next sync; nothing was changed"
  fi
  refuse_terminating_claim
  begin "${recovery_files[@]}"
  target="$at${timeline:+ of $timeline}${exclude:+ without $exclude}${disk:+ on $disk}"
  if [ "$(recovery_target)" = "$target" ] && ! is_outdated; then
    say "the recovery of $at is committed already"
  else
    request_recovery "$at" "$timeline" "$exclude" "$disk"
  fi
}

# Prints the commands that avoid the refusal that the Job has reported.
advise_recovery() { # TIME TIMELINE EXCLUDE DISK
  local name
  case $(job_reported result) in
    needs_timeline)
      say "choose a timeline:"
      for name in $(job_reported timelines); do echo "  $(printed recover "$1" "$name" "$3" "$4")"; done
      ;;
    needs_exclusion)
      say "to recover all other data:"
      echo "  $(printed recover "$1" "$2" "$(job_reported keyspaces)" "$4")"
      ;;
  esac
}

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
  local ended claimed
  ended=$(kube -n "$namespace" get job "$(recovery_job)" -o 'jsonpath={.status.completionTime}') || return 1
  claimed=$(kube -n "$namespace" get pvc backup -o 'jsonpath={.metadata.creationTimestamp}') || true
  [[ -n $ended && ($ended < $(an_hour_ago) || $ended < $claimed) ]]
}

an_hour_ago() {
  local seconds=$(($(date +%s) - 3600)) format=+%Y-%m-%dT%H:%M:%SZ
  date -u -d "@$seconds" $format 2> /dev/null || date -u -r "$seconds" $format
}

# Whether the committed Job succeeds. A second commit withdraws a Job that fails.
await_recovery() { # [SECONDS]
  local job
  job=$(recovery_job) || exit
  state='the backup is not verified, so delete nothing yet'
  ! await_job "$job" recover "$@" || return 0
  withdraw_recovery
  commit "Withdraw the failed recovery" "$job_line" 'recover withdrawn' "${recovery_files[@]}"
  return 1
}

# The claims of stores and coordinators, on one line. They are selected by name, since a label may be on `backup` too.
data_claims() {
  kube -n "$namespace" get pvc -o name | sed -nE 's/^.*[/](data-(store|coordinator)-[0-9]+)$/\1/p' | xargs
}

claim_deletion() {
  local claims
  claims=$(data_claims) ||
    { echo "# delete the claims data-store-N and data-coordinator-N by name; kubectl cannot list them from here"; return; }
  if [ -n "$claims" ]; then echo "kubectl -n $namespace delete pvc $claims"; else echo "# no store or coordinator has a claim"; fi
}
