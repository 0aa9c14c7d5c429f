# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# Point-in-time recovery by commits: docs/operations/point-in-time.md. One commit adds a Job that turns the archive into a
# backup in the claim `backup`, and names that file for the restore Job. `switch` takes both out again.

recovery_list=$tree/overlays/current/store/kustomization.yaml
recovery_request=$tree/overlays/current/store/recover/kustomization.yaml
recovery_restore=$tree/components/restore/restore.yaml
recovery_files=("$recovery_list" "$recovery_request" "$recovery_restore")
claim_advice="components/backup in $recovery_list creates it, as does WAIT=0 $make switch TO=partitioned"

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
  [ "${running##*/}" != recovery ] ||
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

refuse_recovery() {
  require_current
  [ -f "$tree/components/recover/recover.yaml" ] ||
    die "$tree lacks components/recover: take it from this version of Ashlar (bin/cluster does that); nothing was changed"
  [ "${running##*/}" != rolling ] || uses backup ||
    die "the environment rolling has no claim for backups: $claim_advice; nothing was changed"
  refuse_restore_without_tls
  refuse_missing_zones "$(folder_of recovery)"
}

# What the committed Job recovers; nothing without one.
recovery_target() { [ ! -f "$recovery_request" ] || tr -d '\r' < "$recovery_request" | sed -n 's/^# Target: //p'; }

can_see_jobs() { kube -n "$namespace" get jobs -o name > /dev/null; }
recovery_job() { yaml_get "$recovery_request" value '^recover-'; }

# Finished pods keep a deleted claim from going away, and no new pod can mount it.
refuse_terminating_claim() {
  local deleted
  deleted=$(kube -n "$namespace" get pvc backup -o 'jsonpath={.metadata.deletionTimestamp}') || return 0
  [ -z "$deleted" ] ||
    die "the claim 'backup' is terminating; nothing was changed. Delete the pods that hold it, and wait for the new claim:
  kubectl -n $namespace delete pods -l 'app.kubernetes.io/name in (store-backup,store-recover)'"
}

# The restore would fail only after the disks are deleted.
refuse_restore_without_tls() {
  local overlay used
  used=$({ layers "$tree/overlays/current/store"; echo "$tree/overlays/recovery/store"; } |
    while read -r overlay; do components_of "$overlay"; done)
  ! grep -qx tls <<< "$used" || grep -qx restore/tls <<< "$used" ||
    die "the restore needs components/restore/tls in $recovery_list: add it, commit and push; nothing was changed"
}

# The image is written out, since the environment `stopped` has no version and a Job cannot be changed.
recovery_image() {
  local started reference
  started=$(last_started_folder) || exit
  reference=$(stated_in "$started/store" version.yaml)
  reference=$(yaml_get "${reference:-$tree/overlays/rolling/store/version.yaml}" image "$(image_of store)") || exit
  echo "$(parameter registry)/$reference"
}

recovery_has_image() { grep -qF "'$(recovery_image)'" "$recovery_request"; }

# Whether the committed Job has succeeded so long ago that `latest` is no longer true, or into a claim that is gone.
is_outdated() {
  local ended claimed hour_ago=$(($(date +%s) - 3600)) format=+%Y-%m-%dT%H:%M:%SZ
  ended=$(kube -n "$namespace" get job "$(recovery_job)" -o 'jsonpath={.status.completionTime}') || return 1
  claimed=$(kube -n "$namespace" get pvc backup -o 'jsonpath={.metadata.creationTimestamp}') || true
  hour_ago=$(date -u -d "@$hour_ago" $format 2> /dev/null || date -u -r "$hour_ago" $format)
  [[ -n $ended && ($ended < $hour_ago || $ended < $claimed) ]]
}

request_recovery() { # TIME TIMELINE EXCLUDE DISK TARGET
  local id file image timeline='' exclude=''
  image=$(recovery_image) || exit
  [ -z "$2" ] || timeline="--timeline, '$2', "
  [ -z "$3" ] || exclude="--exclude-keyspaces, '$3', "
  id=$(date -u +%Y%m%d-%H%M%S)-$RANDOM
  file=/backup/point-in-time-$id.backup
  editing=("$recovery_list" "$recovery_restore")
  yaml_set "$recovery_restore" - '^/backup' "$file" || exit
  # As the first component, so that those for the cloud identity and OpenShift patch its Job.
  [ -f "$recovery_request" ] || list_component "$recovery_list" ./recover
  mkdir -p "${recovery_request%/*}"
  cat > "$recovery_request" << END
# Written by \`make recover\`. \`make switch\` removes it at the end of the recovery.
# Target: $5
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../../../../components/recover
patches:
  - target: {kind: Job, name: recover}
    patch: |
      - {op: replace, path: /metadata/name, value: recover-$id}
      - {op: replace, path: /spec/template/spec/containers/0/image, value: '$image'}
      - op: replace
        path: /spec/template/spec/containers/0/args
        value: [recover, --job, --at, '$1', $timeline$exclude$file]
END
  [ -z "$4" ] || cat >> "$recovery_request" << END
      - {op: add, path: /spec/template/spec/containers/0/resources/requests/ephemeral-storage, value: $4}
END
  git add -- "$recovery_request"
  commit "Recover the state of $1" '' "recover $1" "${recovery_files[@]}"
}

# Edits the files back; the caller commits them.
withdraw_recovery() {
  editing=("${recovery_files[@]}")
  yaml_set "$recovery_restore" - '^/backup' /backup || exit
  unlist_component "$recovery_list" '^[.]/recover$' || exit
  rm -r "${recovery_request%/*}"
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

step_after_stop() { claim_deletion; }

# The command that deletes the claims of stores and coordinators. It names them, since a label may be on `backup` too.
claim_deletion() {
  local claims
  claims=$(kube -n "$namespace" get pvc -o name) ||
    { echo "# delete the claims data-store-N and data-coordinator-N by name; kubectl cannot list them from here"; return; }
  claims=$(sed -nE 's/^.*[/](data-(store|coordinator)-[0-9]+)$/\1/p' <<< "$claims" | xargs)
  if [ -n "$claims" ]; then echo "kubectl -n $namespace delete pvc $claims"; else echo "# no store or coordinator has a claim"; fi
}

verify_backup() { die "verify-backup needs a production overlay: set OVERLAY=FOLDER; nothing was changed"; }

usual_environment() {
  local started
  started=$(last_started_folder)
  case $started in */automatic | */rolling) echo "${started##*/}" ;; *) echo partitioned ;; esac
}

# The newest line of the Job's log, or why it has none.
recovery_progress() { # JOB CONDITIONS
  local pod line
  [ "$2" != missing ] || { echo "waiting for Argo CD to create the Job $1"; return; }
  pod=$(kube -n "$namespace" get pods -l "job-name=$1" --sort-by=.metadata.creationTimestamp -o name | tail -n 1) || true
  line=$(kube -n "$namespace" logs "$pod" --tail=1) || true
  echo "${line:-the Job $1 has no output yet: kubectl -n $namespace describe ${pod:-job/$1}}"
}
