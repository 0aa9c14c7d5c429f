# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# `rollout backup` and `rollout backups`, and the verification of a backup beside a running cluster. Each is a Job that
# this script creates. None changes the cluster's data, so none needs a commit.

need_jobs() {
  [ "$wait_s" -gt 0 ] || die "the result of a Job must be read, so WAIT must be above 0; nothing was changed"
  can_see_jobs || die "cannot read the Jobs in $namespace: set KUBECONFIG; nothing was changed"
}

# Prints the unfinished Jobs that have the CronJob's container, whoever has created them.
running_backups() {
  kube -n "$namespace" get jobs -o "jsonpath={range .items[*]}{.metadata.name}|\
{.spec.template.spec.containers[?(@.name==\"backup\")].args[0]}|{.status.conditions[?(@.status==\"True\")].type}{\"\\n\"}{end}" |
    awk -F '|' '$2 == "backup" && $3 !~ /Complete|Failed|Suspended/ { print $1 }'
}

# A stop would kill a running backup, and a second backup would delete its partial file. Its own deadline ends the wait.
# A Job that cannot start is deleted, since its pod may hold the claim, or start in the middle of a restore.
await_running_backups() {
  local jobs job shown='' running reason seen=$SECONDS patience=60
  while true; do
    jobs=$(running_backups) || die "cannot tell whether a backup is running in $namespace: $state. To continue: $again"
    job=$(first_line "$jobs")
    [ -n "$job" ] || break
    IFS='|' read -r _ _ running reason <<< "$(job_pod "$job" backup)"
    [[ -z $running && $job == "$shown" ]] || seen=$SECONDS
    if [[ -z $running ]] && [[ -n $reason || $((SECONDS - seen)) -gt $patience ]]; then
      say "deleting the backup $job, which does not start: ${reason:-it has had no running pod for $patience s}"
      delete_job "$job"
      shown=''
      continue
    fi
    [ "$wait_s" -gt 0 ] || die "the backup $job is running, and a stop would kill it; nothing was changed. Try again when it has ended"
    [ "$job" = "$shown" ] || say "waiting for the backup $job. To cancel it: kubectl -n $namespace delete job $job"
    shown=$job
    sleep 2
  done
  [[ -z $shown || $(job_state "$shown") != Failed ]] ||
    die "the backup $shown has failed ($(job_log "$shown" backup | tail -n 1)), and $state. To continue without it: $again"
}

# Whether one run of the CronJob succeeds. It has one attempt, since somebody waits for the result.
run_backup() { # OPTION, or an empty string
  local job patch='{"op": "add", "path": "/spec/backoffLimit", "value": 0}' names
  await_running_backups
  job=backup-$(date -u +%Y%m%d-%H%M%S)
  names=$(kube -n "$namespace" get cronjob backup -o 'jsonpath={.spec.jobTemplate.spec.template.spec.containers[*].name}') ||
    { job_line="$namespace has no CronJob backup, as when the cluster is stopped or a copy"; return 1; }
  names=" $names "
  [ -z "$1" ] || patch+=", {\"op\": \"add\", \"value\": \"$1\",
    \"path\": \"/spec/template/spec/containers/$(($(wc -w <<< "${names%% backup *}")))/args/-\"}"
  kube_loud -n "$namespace" create job "$job" --from=cronjob/backup --dry-run=client -o json |
    kube_loud patch --local -f - --type json -p "[$patch]" -o json | kube_loud -n "$namespace" create -f - > /dev/null ||
    { job_line="the Job $job was refused"; return 1; }
  backup_job=$job
  await_job "$job" backup
}

make_backup() {
  need_jobs
  state='a backup that has begun continues in the cluster'
  run_backup '' || die "the backup has failed: $job_line. Fix the cause, then: $again"
  case $(job_reported result) in
    saved) say "done: $(basename "$(job_reported file)") is in the $(job_reported stored_in | sed 's/,/ and the /')" ;;
    no_keys) die "the cluster has no keys, so no backup was made" ;;
    *) # The images of 0.7.0 report nothing, and also end with exit code 0 without a backup.
      job_log "$backup_job" backup | grep '^backup: /.*\.backup, ' > /dev/null ||
        die "the Job has completed, but names no backup: $job_line. To see the backups: $(printed backups)"
      say "done: the backup is in the claim. To see it: $(printed backups)"
      ;;
  esac
  warn_of_missing_backup
}

as_restoring() { drop '(stop|recover|beside-time)'; use restore; }

# Writes $scratch/restoring, the manifests during a restore.
render_restore() {
  [ -s "$scratch/restoring" ] || render_overlay as_restoring > "$scratch/restoring" ||
    die "$production does not render with the component restore, and $state"
}

# Whether the Job `restore` succeeds with options that need no stop. It runs under another name, with the claim, bucket
# and patches of a real restore, and with the image that the stores have in the cluster, which Argo CD may override.
run_restore_job() { # NAME PATH OPTION...
  local job=rollout-$1 reference resources='{}' code=0 arguments
  # YAML doubles a quote, and Kubernetes a dollar sign.
  arguments=$(printf '%s\n' restore "${@:2}" | sed "s/['\$]/&&/g; s/.*/'&'/" | paste -s -d , -)
  [ "$1" != list ] || resources='{requests: {memory: 96Mi}, limits: {memory: 256Mi}}' # fits where a backup does
  render_restore
  reference=$(kube -n "$namespace" get statefulset store -o 'jsonpath={.spec.template.spec.containers[?(@.name=="store")].image}') ||
    die "cannot read the StatefulSet store in $namespace, and $state. Check KUBECONFIG, or run $(printed install)"
  delete_job "$job"
  select_objects Job restore < "$scratch/restoring" | kube_loud patch --local -f - -o json -p "
    metadata: {name: $job}
    spec:
      backoffLimit: 1
      ttlSecondsAfterFinished: 3600
      template: {spec: {containers: [{name: restore, image: '$reference', args: [$arguments], resources: $resources}]}}" |
    kube_loud -n "$namespace" create -f - > /dev/null || die "the Job $job was refused, as a restore's would be, and $state"
  await_job "$job" restore || code=$?
  job_log "$job" restore > "$scratch/$1.log" || code=1
  # Its pod would keep the claim from being deleted. The log of a failed verification may have several causes.
  [[ $code != 0 && $1 == verify ]] || delete_job "$job"
  return $code
}

# Whether a Job verifies the backup that a restore of PATH takes. Sets `verified_file`, and `verified_line` for people.
verify_with_job() { # PATH
  local summary
  [[ $1 =~ ^[[:print:]]+$ && $1 != *\'* ]] || die "the name of a backup has no quotes or control characters, and $state"
  run_restore_job verify "$1" --verify || return 1
  # Its notes, such as a newer backup that it has skipped.
  grep '^restore: ' "$scratch/verify.log" | sed '$d; s/^restore/rollout: note/' || true
  verified_file=$(job_reported file) summary=$(job_reported summary)
  # The images of 0.7.0 report nothing, and an upgrade that is rolled back must still restore its newest backup.
  if [[ -z $job_report && $job_line =~ ^restore:\ verified\ (/[[:print:]]+)\ (with\ [0-9]+\ keys,[^\;]*) ]]; then
    verified_file=${BASH_REMATCH[1]} summary=${BASH_REMATCH[2]}
  fi
  [[ -n $verified_file || $1 != *.backup ]] || verified_file=$1 # with a name, the exit code says enough
  [[ $verified_file =~ ^/[[:print:]]+$ ]] ||
    die "the Job has not reported which backup it chose, and $state. Give the name in its line above:
  $(printed restore NAME.backup)"
  verified_line="$verified_file${summary:+ $summary}"
}

delete_job() { # JOB
  kube_delete job "$1" --cascade=foreground > /dev/null ||
    die "cannot delete the Job $1, and $state. To continue: $again"
}

# Sets `backups` to a line `TIME CLUSTER PLACES KIND NAME KEYS BYTES` for each backup, newest first.
read_backups() { # [even-incomplete]: a caller that decides by the list must not overlook the bucket
  local warning
  need_jobs
  say 'a Job lists the backups' >&2
  if ! run_restore_job list /backup --list > >(grep 'no output yet: ' >&2) || ! grep -q '^TIME ' "$scratch/list.log"; then
    die "the backups cannot be listed: $job_line. Fix the cause, then: $again"
  fi
  warning=$(grep -m 1 '^warning: ' "$scratch/list.log") || true
  [[ -z $warning || $# == 1 ]] || die "${warning#warning: }. Fix the cause, then: $again"
  [ -z "$warning" ] || say "$warning" >&2
  backups=$(grep -E '^[0-9]{4}-[-0-9]+T[:0-9]+Z  ' "$scratch/list.log") || true
}

list_backups() {
  read_backups even-incomplete
  [ -n "$backups" ] || { say "no backup was found. To make one: $(printed backup)" >&2; return; }
  grep '^TIME ' "$scratch/list.log"
  echo "$backups"
}
