# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# `switch` and `verify-backup`: the single steps of a restore, and their guards. They judge by
# the StatefulSets and the Job, since any other object can keep the Application from being Synced and Healthy.
#
# The parameter restoreUnfinished marks a cluster that was stopped during a restore. It would start without its data.

switch() { # MODE
  local to=${1:-} accepts_closed_keys=1
  [ "$mode" != recovery ] || accepts_closed_keys=''
  [[ $to =~ ^(automatic|rolling|partitioned|stopped|recovery)$ ]] ||
    die "no mode '$to': switch takes one of: automatic rolling partitioned stopped recovery"
  service=store
  begin "${recovery_files[@]}"
  refuse_template
  if uses partition; then
    [[ $to == stopped || $to == "$mode" ]] || refuse_partial_release
  elif [[ $to =~ ^(rolling|partitioned)$ ]] && ! uses rolling; then
    refuse_rejected_revision "$to"
  fi
  [[ -n $unchecked || $to == "$mode" ]] || guard_switch "$to"

  editing=("${recovery_files[@]}")
  if [[ $mode:$to == recovery:stopped ]]; then
    forget_restore
    is_restored || set_parameter restoreUnfinished true
  fi
  [[ $to =~ ^(stopped|recovery)$ ]] || forget_restore
  commit_switch "$to"
  again="$(printed switch "$to")$repeated, which only waits"
  can_wait || return 0
  await_mode
  say "done: the mode is $to"
}

refuse_partial_release() {
  local at
  at=$(parameter partition)
  [ "${at:-0}" = 0 ] || die "a release is in progress: store is at partition $at. $(printed promote) or $(printed rollback) comes first"
}

commit_switch() { # MODE
  editing=("${recovery_files[@]}")
  case $1 in
    stopped) drop restore; use stop ;;
    recovery) drop stop; use restore ;;
    automatic) drop '(stop|restore|partition|rolling)' ;;
    rolling) drop '(stop|restore|partition)'; use rolling ;;
    partitioned) drop '(stop|restore|rolling)'; use partition ;;
  esac
  [ "$1" = stopped ] || set_parameter restoreUnfinished ''
  [[ $1 =~ ^(stopped|recovery)$ ]] || { withdraw_recovery; set_parameter restoreFrom ''; }
  commit_edits "Switch to $1" '' "switch $1" || say "the mode already is $1"
  locate
  rollout_file=''
  [ "$1" = stopped ] || load
}

# Fails if the files are unchanged.
commit_edits() { # SUBJECT BODY STEP
  if git diff --quiet -- "${recovery_files[@]}"; then
    editing=()
    return 1
  fi
  commit "$@" "${recovery_files[@]}"
  state="the commit '$1' is pushed, and Argo CD applies it whether or not this waits"
}

# Guards

guard_switch() { # MODE
  local anyway claims
  anyway="UNCHECKED=1 $(printed switch "$1")"
  if ! can_see_jobs; then
    [[ $mode != recovery || $1 == stopped ]] && return 0
    [[ -n $force || $wait_s == 0 ]] ||
      die "cannot read the Job restore, so the restore may be unfinished; nothing was changed. Set KUBECONFIG, or FORCE=1"
    say "warning: cannot read the Job restore. Unless it is Complete, the cluster is left without its data"
    return 0
  fi
  case $mode:$1 in
    recovery:stopped) ;; # no backup succeeds during a restore
    *:stopped) await_running_backups ;;
    stopped:recovery)
      claims=$(data_claims) || claims='' # the Job still refuses old data
      [[ -z $claims || -z $(parameter restoreFrom) || -n $(parameter restoreUnfinished) ]] ||
        die "the old claims still exist, so nothing would be restored; nothing was changed. This deletes their data:
  $(claim_deletion)
If they have no keys: $anyway"
      ;;
    recovery:*)
      is_restored || die "the Job restore has not completed, so the cluster may lack its data; nothing was changed. To finish the restore:
  $(printed restore)
To give it up, as after the Job has refused a cluster with keys: $anyway"
      ;;
    stopped:*)
      [[ -z $(parameter wipe) ]] || has_all_claims ||
        die "a wipe has begun to delete the claims; nothing was changed. Run $(printed wipe) again, or $(printed restore)"
      [[ -z $(parameter restoreUnfinished) && -z $(parameter restoreFrom) ]] || has_all_claims ||
        die "a restore has begun to replace the claims, so the cluster would start without its data; nothing was changed. To restore it:
  $(printed restore)
To start it as it is: $anyway"
      ;;
  esac
}

# Whether every server still has the claim that it had before the restore.
has_all_claims() {
  local claims service ordinal
  [ -z "$(parameter restoreUnfinished)" ] && claims=$(data_claims) || return 1
  for service in store coordinator; do
    for ((ordinal = $(entry_value replicas count) - 1; ordinal >= 0; ordinal--)); do
      [[ " $claims " == *" data-$service-$ordinal "* ]] || return 1
    done
  done
}

is_restored() { has_restore_job && [ "$(job_state restore)" = Complete ]; }

# Conditions for wait_for

# Whether the Application follows this overlay, and has read its newest commit. Sets `sync_failure`.
is_followed() {
  local revision phase message
  application_is_ours || return 1
  IFS='|' read -r revision phase message < <(kube -n "${argocd:-argocd}" get applications.argoproj.io "$(application)" -o \
    'jsonpath={.status.sync.revision}|{.status.operationState.phase}|{.status.operationState.message}' | tr '\n' ' ')
  sync_failure=''
  [[ ! $phase =~ Failed|Error && $message != *Retrying* ]] || sync_failure="; the sync fails: $message"
  ! includes_head "$revision" || return 0
  trouble="waiting for Argo CD to read commit $(git rev-parse --short=9 HEAD)$sync_failure"
  [ -z "$superseded" ] || trouble="a later commit has changed ${superseded//$'\n'/, }"
  return 1
}

is_stopped() {
  local counts left
  is_followed || return 1
  trouble="waiting for Argo CD to stop the StatefulSets$sync_failure"
  counts=$(kube -n "$namespace" get statefulsets store coordinator -o 'jsonpath={.items[*].spec.replicas}') &&
    [ "$counts" = '0 0' ] || return 1
  trouble="cannot read the pods and Jobs in $namespace"
  left=$(kube -n "$namespace" get pods,jobs -o name |
    sed -nE 's/^pod[/]((store|coordinator)-[0-9]+)$/\1/p; s/^job.*[/]restore$/job\/restore/p' | xargs) || return 1
  trouble="waiting for the end of $left"
  [ -z "$left" ]
}

# Whether the Job restore is that of this overlay, and not an earlier one that has verified or restored another file.
has_restore_job() {
  local arguments file
  trouble="waiting for Argo CD to create the Job restore${sync_failure:-}"
  arguments=$(kube -n "$namespace" get job restore \
    -o 'jsonpath={.metadata.deletionTimestamp}{.spec.template.spec.containers[?(@.name=="restore")].args[*]}') || return 1
  file=$(parameter restoreFrom)
  if uses '(recover|beside-time)'; then
    [[ $arguments == 'restore '*"_$(parameter recoverId)_.backup" ]]
  else
    [ "$arguments" = "restore ${file:-/backup}" ]
  fi
}
is_restoring() { is_followed && has_restore_job; }

# Whether both StatefulSets are those of the overlay, and have all their pods.
has_servers() {
  local service wanted stated ready updated strategy expected=''
  is_followed || return 1
  trouble="waiting for Argo CD to remove the Job restore$sync_failure"
  uses restore || [ -z "$(kube -n "$namespace" get jobs --field-selector metadata.name=restore -o name)" ] || return 1
  for service in coordinator store; do
    wanted=$(entry_value replicas count)
    IFS='|' read -r stated ready updated strategy < <(kube -n "$namespace" get statefulset $service -o \
      'jsonpath={.spec.replicas}|{.status.readyReplicas}|{.status.updatedReplicas}|{.metadata.annotations.ashlar\.dev/rollout}')
    [ $service != store ] || expected=$(! is_automatic || echo automatic)
    trouble="waiting for Argo CD to apply the StatefulSet $service$sync_failure"
    [ "$stated $strategy" = "$wanted $expected" ] || return 1
    [ "${ready:-0}" != "$wanted" ] || continue
    ! awaits_operator || return 1
    ! is_automatic || rollout_complete || [ -z "$given_up" ] || return 1
    trouble=$(unsettled_pods) || true
    trouble=${trouble:-$(newest_warning statefulset $service)}
    trouble="${ready:-0} of $wanted ${service}s are ready${trouble:+: $trouble}"
    return 1
  done
  trouble="${updated:-0} of $wanted stores are updated"
  if is_automatic; then rollout_complete; else [ "${updated:-0}" -ge $((wanted - partition)) ]; fi && is_serving
}

# The coordinators of a cluster with empty disks are not ready, and report why the Job init has failed.
awaits_operator() {
  read_health
  trouble=${cluster_trouble%.}
  case $health_cause in
    data-lost) given_up="To see the backups: $(printed backups)" ;;
    init-failing)
      # The report may be older than a correction, until the Job has run again.
      [ $((SECONDS - ${init_failed_at:=$SECONDS})) -lt 120 ] || given_up="Its last line: $(job_log init init | tail -n 1)
To change the bucket's Secret, first: kubectl -n $namespace delete secret ashlar-s3. To continue: $again"
      ;;
    *) return 1 ;;
  esac
}

# Pods are also ready while the keys are closed. One team's closed keyspace must not fail an ordinary switch.
is_serving() {
  read_health
  trouble=$cluster_trouble
  [[ $health_cause != restoring || -z ${accepts_closed_keys:-} ]] || { say "warning: $trouble"; return 0; }
  [ "$health_cause" != certificate ] || { say "warning: $trouble"; return 0; } # the cluster serves until it expires
  [ -z "$trouble" ]
}

await_servers() { wait_for has_servers; }

await_mode() {
  case $mode in
    stopped) wait_for is_stopped ;;
    recovery)
      wait_for is_restoring
      wait_for has_all_pods
      await_job restore restore || die "the restore has failed: $job_line. Fix the cause, and run the Job again:
  $(printed restore)
To restore another backup, stop the cluster first: $(printed switch stopped)"
      ! has_restored_earlier ||
        die "this Job has restored nothing, since the claims have a finished restore. Check the data. To keep it:
  $(printed switch "$(usual_mode)")
To replace it, then run: $(printed restore)"
      ;;
    *) await_servers ;;
  esac
}

# The images of 0.7.0 report nothing and end with exit code 0 in both cases, so only their sentence tells.
has_restored_earlier() {
  [[ $(job_reported result) == restored_earlier || (-z $job_report && $job_line == *'restored already'*) ]]
}

# The Job's log cannot tell that a quota or a policy refuses a server's pod.
has_all_pods() {
  local name counts
  [ "$(job_state restore)" = Running ] || return 0
  for name in coordinator store; do
    counts=$(kube -n "$namespace" get statefulset $name -o 'jsonpath={.status.replicas} {.spec.replicas}') || counts='0 0'
    [[ ${counts% *} != "${counts#* }" || $counts == '0 0' ]] || continue
    trouble=$(newest_warning statefulset $name)
    trouble="waiting for the pods of $name${trouble:+: $trouble}"
    return 1
  done
}

as_recovery() { drop stop; use restore; }

# The Job is the one that `switch recovery` will start, so it also takes the file of a recovery.
verify_backup() {
  local path
  uses stop || die "the cluster runs: $(printed switch stopped) comes first; nothing was changed"
  need_jobs
  switch stopped
  again=$(printed verify-backup) state='the backup is not verified, so delete no claim'
  render_overlay as_recovery > "$scratch/restoring" || die "$production does not render with the component restore, and $state"
  path=$(select_objects Job restore < "$scratch/restoring" |
    fields_of '{.spec.template.spec.containers[?(@.name=="restore")].args[1]}') || die "$production renders no Job restore, and $state"
  delete_job rollout-verify # that of an interrupted run would count against the quota
  refuse_tight_quota 'The restore would stall, so delete no claim'
  verify_with_job "$path" || die "$state. Fix the cause, or start the cluster again: $(printed switch "$(usual_mode)")"
  editing=("${recovery_files[@]}")
  set_parameter restoreFrom "$verified_file"
  commit_edits 'Pin the verified backup' "$verified_line" 'verify-backup done' || true
  cat << END
rollout: these steps replace the cluster with that backup, and discard all later writes:
  $(claim_deletion)
  $(printed switch recovery)
  $(printed switch "$(usual_mode)")
To keep the cluster as it is, run only the last step.
END
}
