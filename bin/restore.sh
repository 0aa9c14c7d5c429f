# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# `rollout restore`: docs/operations/restore.md. All its state is in git, so any clone can continue it. The parameter
# restoreRequest has the argument of the command from its first commit to its last.
#
#   the overlay has               what is left to do
#   neither parameter             check, choose and verify a backup, ask, and pin the backup in restoreFrom
#   both parameters               make the last backup, and stop the cluster
#   both, and `stop`              delete the claims, and start the Job
#   both, and `restore`           wait for the Job, and remove it
#   restoreDone, the Job's end     wait for the servers, and remove the parameters
#
# A run that begins in one of the first three states verifies and asks again. A later one deletes nothing.

restore_cluster() { # [FILE | TIME | latest] [OPTION...]
  read_restore_arguments "$@"
  again=$(printed restore "$@")
  [ "${*: -2}" != '--prefix ' ] || again+=" ''" # `printed` drops empty last words
  begin_replacement
  [ -z "$asked_keyspace" ] || { restore_keyspace; return; }

  if [ "$mode" = recovery ]; then
    continue_restore
  elif [[ -n $resumed && $(git log -1 --format=%B) == *'Rollout: store restore done'* ]] && has_recent_parameters; then
    say 'that was the last commit of the interrupted restore'
  elif [[ -n $(parameter restoreDone) && $mode != stopped ]]; then
    refuse_other_restore "$(parameter restoreDone)"
  else
    check_restore
    choose_backup
    confirm_restore
    pin_backup
    [ -z "$wants_last_backup" ] || make_last_backup
    replace_claims
  fi
  end_restore
}

begin_replacement() {
  need_jobs
  refuse_template
  can_look || die "cannot read the Application $(application); nothing was changed. Check KUBECONFIG. If the Kubernetes cluster is lost, see docs/operations/restore.md"
  begin "${recovery_files[@]}"
  wait_for is_followed # also the evidence that kubectl reaches the cluster of this overlay
}

read_restore_arguments() {
  local word usage='restore [FILE | TIME | latest] [--yes] [--no-last-backup] [--timeline=NAME] [--exclude-keyspaces=NAMES] [--disk=SIZE] [--keyspace NAME [--prefix PREFIX]]'
  asked_file='' asked_time='' asked_timeline='' asked_exclude='' asked_disk='' is_confirmed='' wants_last_backup=1
  asked_keyspace='' keyspace_options=()
  local prefix=()
  while [ $# -gt 0 ]; do
    word=$1
    if [[ $word == --keyspace || $word == --prefix ]]; then
      [ $# -ge 2 ] || die "$word needs a value; nothing was changed. Usage: $usage"
      word+="=$2"
      shift
    fi
    shift
    [[ $word == -* || -z $asked_file$asked_time ]] || die "give one file or time; nothing was changed. Usage: $usage"
    case $word in
      --yes) is_confirmed=1 ;;
      --no-last-backup) wants_last_backup='' ;;
      --timeline=*) asked_timeline=${word#*=} ;;
      --exclude-keyspaces=*) asked_exclude=${word#*=} ;;
      --disk=*) asked_disk=${word#*=} ;;
      --keyspace=*)
        asked_keyspace=${word#*=}
        [[ $asked_keyspace =~ ^[-a-z0-9]+$ ]] || die "'$asked_keyspace' is not the name of a keyspace; nothing was changed"
        ;;
      --prefix=*) prefix=("$word") ;;
      -h | --help) say "usage: $usage"; exit 0 ;;
      -*) die "there is no option $word; nothing was changed. Usage: $usage" ;;
      *.backup) asked_file=/backup/${word#/backup/} ;;
      latest | [0-9]*) asked_time=$word ;;
      *) die "'$word' is neither a time nor a name that ends in .backup; nothing was changed. Usage: $usage" ;;
    esac
  done
  [[ -n $asked_time || -z $asked_timeline$asked_exclude$asked_disk ]] ||
    die "--timeline, --exclude-keyspaces and --disk need a time, or latest; nothing was changed"
  [[ ${asked_file#/backup/} != */* ]] ||
    die "give the name of a backup in the claim or the bucket, not a path; nothing was changed. To list them: $(printed backups)"
  [[ -n $asked_keyspace || ${#prefix[@]} == 0 ]] ||
    die "--prefix needs --keyspace, which is default for the keys of /v1/kv; nothing was changed"
  [[ ${prefix[*]:-} != *[[:cntrl:]]* ]] || die "a prefix with control characters needs 'ashlar restore'; nothing was changed"
  keyspace_options=("--keyspace=$asked_keyspace" ${prefix[@]+"${prefix[@]}"})
  restore_request=$asked_file$asked_time${asked_timeline:+,timeline:$asked_timeline}${asked_exclude:+,without:$asked_exclude}
}

# Without an argument, the command continues any restore.
is_same_request() {
  [[ -z $restore_request || $restore_request == "$(parameter restoreRequest)" || $restore_request == "$(parameter restoreFrom)" ]]
}

has_recent_parameters() { [ -n "$(git log -1 --since='1 hour ago' --format=%h -- "$parameters_file")" ]; }

forget_restore() { set_parameter restoreRequest ''; set_parameter restoreDone ''; set_parameter wipe ''; }

# A restore that somebody has forgotten to end must not pass for the one that is wanted now.
refuse_other_restore() { # TIME at which its Job completed
  [[ -n $(parameter restoreRequest) && $1 > $(an_hour_ago) ]] && is_same_request && return 0
  die "an earlier restore brought its data back at $1, but was not ended. This run has restored nothing. To end that one:
  $(printed switch "$(usual_mode)")
Only to replace the data once more, then run: $again"
}

continue_restore() {
  wait_for is_restoring
  local result
  result=$(job_state restore)
  [ "$result" != Complete ] || refuse_other_restore "$(kube -n "$namespace" get job restore -o 'jsonpath={.status.completionTime}')"
  is_same_request || die "another restore has begun; nothing was changed. To finish that one:
  $(printed restore)
To discard it: $(printed switch stopped) && $again"
  say 'continuing the restore, which deletes nothing'
  [ "$result" = Failed ] || return 0
  say "the last attempt has failed: $(job_log restore restore | tail -n 1)"
  delete_job restore # self-heal creates a new one, which resumes
}

# One keyspace

# A Job beside the running cluster, which overwrites nothing, so nothing is asked. Only a time needs commits.
restore_keyspace() {
  [[ $mode != stopped && $mode != recovery && -z $(parameter restoreRequest) ]] ||
    die "the cluster is stopped, or a restore of all of it has begun; nothing was changed. Finish that first: $(printed restore)"
  refuse_terminating_claim
  state='no key was restored'
  chosen_path=${asked_file:-/backup}
  if [[ -n $asked_time ]] && { [ "$asked_time" != latest ] || uses archiver; }; then
    recover_for_restore
    withdraw_recovery # the file stays in the claim
    commit_edits 'End the recovery' '' 'recover done' || true
    [ "$asked_time" != latest ] || prefer_newer_backup
    if [ "$chosen_path" = /backup ]; then
      again=$(printed restore "${keyspace_options[@]}")
    else
      again=$(printed restore "${chosen_path##*/}" "${keyspace_options[@]}")
    fi
  fi
  state="the Job may continue in the cluster, and changes only the keyspace $asked_keyspace"
  run_restore_job "keyspace-$(cksum <<< "$asked_keyspace" | cut -d ' ' -f 1)" "$chosen_path" "${keyspace_options[@]}" ||
    die "the restore has failed: $job_line
No key was overwritten, and no other keyspace changed. The missing keys of a keyspace that is in use return with --prefix=, or a longer prefix. To repeat it: $again"
  say "done: ${job_line#restore: }"
}

# Before the stop

check_restore() {
  # A cluster that has served on must not return to a file that somebody chose long ago, unless a person sees its age.
  if [[ -n $is_confirmed && $mode != stopped && ${restore_request:-latest} == latest* ]] &&
    [[ -n $(parameter restoreFrom)$(parameter recoverAt) ]] && ! has_recent_parameters; then
    die "$parameters_file has named a backup or a time for over an hour; nothing was changed. Give it as the argument, or withdraw it: $(printed switch "$mode")"
  fi
  check_replacement restore
  # The Jobs of an interrupted run would count against the quota.
  delete_job rollout-verify
  if uses recover && [ "$(job_state "$(recovery_job)")" = Running ]; then await_job "$(recovery_job)" recover || true; fi
  refuse_tight_quota 'The cluster was not changed'
}

check_replacement() { # restore|wipe
  [[ -n $is_confirmed ]] || has_terminal ||
    die "a $1 deletes the cluster's data, and there is no terminal to ask; nothing was changed. To confirm it: $again --yes"
  ! uses partition || refuse_partial_release
  if ! uses '(partition|rolling)' && [ -z "$force" ] && is_rejected; then
    die "the last revision was rejected, so no store would start; nothing was changed. Revert its commit. If you have done that since the stop, set FORCE=1"
  fi
  [ "$(kube -n "$namespace" auth can-i delete persistentvolumeclaims)" = yes ] ||
    die "you may not delete claims in $namespace; nothing was changed"
  local policy
  policy=$(kube -n "${argocd:-argocd}" get applications.argoproj.io "$(application)" -o \
    'jsonpath={.spec.syncPolicy.automated.prune} {.spec.syncPolicy.automated.enabled} {.spec.ignoreDifferences[*].kind}') || true
  [[ $policy == 'true '* && $policy != *false* ]] || say 'warning: Argo CD does not sync and prune by itself, so do that after each commit'
  [[ $policy == *Job* ]] || say "warning: if a policy rewrites images, self-heal restarts the Job. To prevent that:
  kubectl apply --server-side -k $production/bootstrap"
  [ -z "$sync_failure" ] || say "warning: ${sync_failure#; }"
  refuse_terminating_claim
  await_running_backups
}

# Sets `verified_file` and `verified_line`.
choose_backup() {
  chosen_path=$(parameter restoreFrom)
  if [[ -n $chosen_path ]] && ! uses recover && is_same_request; then
    say "$parameters_file pins $chosen_path. For another backup, give its name"
  elif [ -n "$asked_file" ]; then
    chosen_path=$asked_file
  elif [ "$restore_request" = latest ] && ! uses '(archiver|beside)'; then
    say 'the overlay has no archiver, so the latest state is that of the newest backup'
    chosen_path=/backup
  elif [ -n "$asked_time" ] || uses recover; then
    recover_for_restore
    [ "$asked_time$asked_exclude" != latest ] || prefer_newer_backup # a backup would have the excluded keyspaces
  else
    ! uses archiver || say "taking the newest backup. For the later writes in the archive: $(printed restore latest)"
    chosen_path=/backup
  fi
  state='the cluster was not changed'
  verify_with_job "$chosen_path" ||
    die "no backup was verified, and $state. To see the backups that you can name: $(printed backups)"
}

# Sets `chosen_path` to the file that a Job makes from the archive. Without a time, `rollout recover` has committed that Job.
recover_for_restore() {
  local name timelines
  [ -z "$asked_time" ] || start_recovery "$asked_time" "$asked_timeline" "$asked_exclude" "$asked_disk"
  # shellcheck disable=SC2119 # without a limit
  until await_recovery; do
    timelines=$(job_reported timelines)
    [[ -n $timelines && -n $asked_time ]] ||
      die "the archive gave no backup, and the cluster was not changed. Give a time or --timeline as the message above says, or a name from: $(printed backups)"
    if [ -n "$is_confirmed" ]; then
      for name in $timelines; do echo "  $again --timeline=$name"; done
      die 'the archive has several timelines, and the cluster was not changed. Run one of the commands above'
    fi
    until ask 'Which timeline? The newest may be that of an empty replacement.' &&
      [[ -n $reply && " $timelines " == *" $reply "* ]]; do :; done
    asked_timeline=$reply
    start_recovery "$asked_time" "$asked_timeline" "$asked_exclude" "$asked_disk"
  done
  chosen_path=$(kube_loud -n "$namespace" get job "$(recovery_job)" \
    -o 'jsonpath={.spec.template.spec.containers[?(@.name=="recover")].args[5]}')
}

# An archiver that has failed long ago leaves an archive that is older than the nightly backup.
prefer_newer_backup() {
  local newer
  read_backups
  # The name of a timeline begins as the ID of its cluster does.
  newer=$(NAME=${chosen_path##*/} awk -v cluster="^${asked_timeline%-*}" '
    $5 == ENVIRON["NAME"] { exit }
    $4 == "full" && $2 ~ cluster { print $5; exit }' <<< "$backups")
  [ -n "$newer" ] || return 0
  say "$newer is newer than the end of the archive"
  chosen_path=/backup${asked_timeline:+/$newer} # without a name, the Job refuses to choose among clusters that share a prefix
}

# Sets `doomed_claims`, and withdraws `wants_last_backup` if that backup is impossible or declined.
confirm_restore() {
  doomed_claims=$(data_claims) || die "cannot list the claims in $namespace, and $state"
  if uses '(stop|beside)'; then
    if [[ -n $wants_last_backup && -n $doomed_claims && -z $(parameter restoreRequest)$(parameter restoreUnfinished) ]]; then
      [ -z "$is_confirmed" ] || die "a stopped cluster or a copy can make no last backup, and $state. To restore without it:
  $again --no-last-backup"
      say 'warning: a stopped cluster or a copy can make no last backup'
    fi
    wants_last_backup=''
  fi
  cat << END

  restore  $verified_line
  into     the namespace $namespace of the context $(kube config current-context || true)
  delete   ${doomed_claims:-no claim, since none is left}

END
  [ -z "$(parameter restoreUnfinished)" ] || say 'an unfinished restore has begun to fill these claims'
  [ -z "$is_confirmed" ] || return 0
  if [ -n "$wants_last_backup" ]; then
    ask 'Make a last backup of the present data? It deletes no other backup. [Y/n]'
    [[ $reply != [Nn]* ]] || wants_last_backup=''
  fi
  ask "The data returns to ${verified_file##*/}, without any later write. To restore, type the namespace ($namespace):"
  [ "$reply" != "$namespace" ] || return 0
  if uses stop && ! has_all_claims; then
    die "cancelled. The cluster stays stopped, and lacks its data. To restore it: $again"
  elif uses '(stop|recover)' || [ -n "$(parameter restoreFrom)" ]; then
    die "cancelled, and $state. To take this restore out of git: $(printed switch "$(usual_mode)")"
  fi
  die "cancelled, and $state"
}

pin_backup() {
  follow_unrelated_push || true # the question may have waited for long
  begin "${recovery_files[@]}"
  push_retries=3 # once the cluster is stopped, a colleague's unrelated push must not end the restore
  withdraw_recovery
  set_parameter restoreFrom "$verified_file"
  set_parameter restoreDone ''
  set_parameter wipe ''
  [[ -z $restore_request && -n $(parameter restoreRequest) ]] || set_parameter restoreRequest "${restore_request:-newest}"
  commit_edits 'Pin the verified backup' "$verified_line" 'restore pinned' || true
}

make_last_backup() {
  local file
  state='the cluster still runs with its data'
  say 'making a last backup'
  run_backup --before-restore || die "the last backup has failed, and $state. It needs a quorum, and room in the claim. To continue without it:
  $again --no-last-backup"
  file=$(job_reported file)
  [ -z "$file" ] || say "to return to the present data later: $(printed restore "${file##*/}")"
}

# After the stop

stop_cluster() {
  await_running_backups
  commit_switch stopped
  state='the cluster is stopping, and this run has deleted no claim'
  await_mode
  delete_job init # an abandoned wipe would empty the next cluster, and an old refusal would pass for a new one
}

replace_claims() {
  local was=$mode
  stop_cluster
  # A nightly backup may have rotated the file away since its verification. From now on, none can start.
  [ "$was" = stopped ] || run_restore_job verify "$verified_file" --verify ||
    die "the backup is no longer usable. The cluster is stopped, and has its data. To start it: $(printed switch "$(usual_mode)")"
  follow_unrelated_push || true
  begin "${recovery_files[@]}" # nobody else has continued this restore
  [ "$(parameter restoreFrom)" = "$verified_file" ] || die "a later commit has pinned another backup, so no claim was deleted. To continue: $again"
  delete_claims
  commit_switch recovery
}

delete_claims() {
  state='the cluster is stopped, and its claims are being deleted'
  # shellcheck disable=SC2086 # the names have no spaces
  [ -z "$doomed_claims" ] || kube_delete pvc $doomed_claims ||
    die "$state, but some remain. Delete any pod that still mounts one, then: $again"
  doomed_claims=$(data_claims) || die "$state, but they cannot be listed. To continue: $again"
  [ -z "$doomed_claims" ] || die "the cluster is stopped, and has the further claims $doomed_claims. To continue: $again"
}

end_restore() {
  push_retries=3
  if [ "$mode" = recovery ]; then
    state='the Job restore continues in the cluster'
    await_mode
    editing=("${recovery_files[@]}")
    set_parameter restoreDone "$(date -u +%FT%TZ)"
    commit_switch "$(usual_mode)"
  fi
  state='the data is back, and the restore is ending'
  await_servers
  editing=("${recovery_files[@]}")
  forget_restore
  commit_edits 'End the restore' '' 'restore done' || true
  say 'done: the data is restored, and the cluster serves. Its pods are new, so restart any port-forward'
  uses beside || say "when you have checked the data, back it up: $(printed backup)"
}
