# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# `rollout wipe`: starts the cluster with empty disks although there are backups (docs/operations/restore.md). The
# parameter wipe names the cluster that has saved last, so the Job init refuses it once a later cluster has a backup.
# A run after an interruption asks again, and repeats every step.

wipe_cluster() { # [--yes] [--no-last-backup]
  local word usage='wipe [--yes] [--no-last-backup]'
  is_confirmed='' wants_last_backup=1
  for word; do
    case $word in
      --yes) is_confirmed=1 ;;
      --no-last-backup) wants_last_backup='' ;;
      *) die "there is no option $word; nothing was changed. Usage: $usage" ;;
    esac
  done
  again=$(printed wipe "$@")
  ! uses beside || die "a copy has only the data of its source: delete the copy instead; nothing was changed"
  [ "$mode" != recovery ] || die "a restore has begun; nothing was changed. To give it up: $(printed switch stopped) && $again"
  begin_replacement
  check_replacement wipe
  read_last_writer
  confirm_wipe

  follow_unrelated_push || true # the question may have waited for long
  begin "${recovery_files[@]}"
  push_retries=3
  [ -z "$wants_last_backup" ] || make_last_backup
  stop_cluster
  read_last_writer # the last backup may be this cluster's first
  editing=("${recovery_files[@]}")
  forget_restore
  set_parameter wipe "$last_writer"
  commit_edits 'Allow an empty cluster' "It replaces $last_writer" 'wipe allowed' || true
  delete_claims
  commit_switch "$(usual_mode)"

  state='the old data is deleted, and the empty cluster is starting'
  await_servers
  editing=("${recovery_files[@]}")
  set_parameter wipe ''
  commit_edits 'End the wipe' '' 'wipe done' || true
  say 'done: the cluster is empty, and serves. Its pods are new, so restart any port-forward'
  [ "$last_writer" = none ] || say "the old backups stay until you delete them, and a restore needs a file's name meanwhile"
}

read_last_writer() {
  read_backups
  last_writer=$(job_reported last_writer)
  [[ $last_writer =~ ^[[:graph:]]+$ ]] ||
    die "the Job could not tell which cluster has saved last, and $state. Repair the bucket, or upgrade the images, then: $again"
}

confirm_wipe() {
  doomed_claims=$(data_claims) || die "cannot list the claims in $namespace, and $state"
  if [ "$mode" = stopped ] && [ -n "$wants_last_backup" ]; then
    [[ -z $is_confirmed || -z $doomed_claims || -n $(parameter wipe) ]] ||
      die "a stopped cluster can make no last backup, and $state. To wipe it without one: $again --no-last-backup"
    wants_last_backup=''
  fi
  cat << END

  wipe     the namespace $namespace of the context $(kube config current-context || true)
  delete   ${doomed_claims:-no claim, since none is left}
  keep     all $(grep -c . <<< "$backups" || true) backups${wants_last_backup:+, and a last one of the present data}

END
  [ -z "$is_confirmed" ] || return 0
  ask "The cluster starts without any key. To wipe it, type the namespace ($namespace):"
  [ "$reply" = "$namespace" ] || die "cancelled, and $state"
}
