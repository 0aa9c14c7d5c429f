# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# An operator's ordinary mistakes in a restore, beside a quota, an Ingress without an address, and policies that rewrite
# Jobs. Each is refused, and the printed commands finish the restore.
# Environment: production
in_production || return 0
on_test_cluster || return 0
withdraw_bad_tag
obstacles_up
rollout backup
rollout_refuses 'the archive gave no backup' restore 2001-01-01T00:00:00Z --yes

before=$(head_commit)$(store_uids)
rollout_refuses 'no terminal to ask' restore
rollout_refuses 'is missing' restore ashlar-never.backup --yes
set_quota 5600Mi # room for the nightly backup
rollout_refuses 'the quota memory has limits.memory=5600Mi' restore --yes
set_quota 7Gi
! said=$(on_terminal "$repository/bin/rollout restore" y no) || die "the response 'no' has restored: $said"
[[ $said == *'keys, made at'*' ago, by cluster '*data-store-2*cancelled* ]] || die "$said"
[ "$(head_commit)$(store_uids)" = "$before" ] || die "a refused restore has changed git or a store"

# Only the backup that runs during step 1 has these keys.
write_saved_keys
set_quota 3Gi # delays that backup
kn create job last-minute --from=cronjob/backup > /dev/null
rollout switch stopped > "$work/stop" &
stop=$!
eventually 60 "step 1 waits for the backup" grep 'waiting for the backup last-minute' "$work/stop"
set_quota 5600Mi
wait $stop || die "$(cat "$work/stop")"
rollout_refuses 'delete no claim. Raise the quota' verify-backup
set_quota 7Gi
steps=$(rollout verify-backup) || die "$steps"
rollout_refuses 'old claims still exist' switch recovery
as_printed "$steps" 'delete pvc'

# The quota shrinks after its check, so a pod is refused. Steps 4 and 5 are pasted together.
set_quota 3Gi
WAIT=0 rollout switch recovery
is_restoring() { [[ $(kn get job restore -o yaml) != *--verify* && $(set_field '{.spec.replicas}') != 0 ]]; }
eventually 120 "Argo CD has begun the restore" is_restoring
WAIT=10 rollout_refuses 'exceeded quota' switch recovery
rollout_refuses 'has not completed' switch automatic
job=$(kn get job restore -o 'jsonpath={.metadata.uid}')
rollout_refuses 'another restore has begun' restore ashlar-other.backup --yes

# The Job is evicted while it waits for the servers.
set_quota 7Gi
job_has_pod() { kn get pods -l job-name=restore -o 'jsonpath={.items[0].metadata.name}'; }
eventually 180 "the Job has a pod" job_has_pod
pod=$(job_has_pod)
k create --raw "/api/v1/namespaces/$namespace/pods/$pod/eviction" -f - > /dev/null \
  <<< "{\"apiVersion\": \"policy/v1\", \"kind\": \"Eviction\", \"metadata\": {\"name\": \"$pod\"}}"
as_printed "$steps" 'switch recovery'
[ "$(kn get job restore -o 'jsonpath={.metadata.uid} {.status.failed}')" = "$job " ] ||
  die "self-heal has replaced the Job, or the eviction has counted as a failure"
[ "$(job_has_pod)" != "$pod" ] || die "the pod was not evicted"
as_printed "$steps" 'switch automatic'
saved_keys_are_back

# The last backup of a restore undoes it.
put "$(service_url)" latest/write kept
said=$(on_terminal "$repository/bin/rollout restore" '' "$namespace") || die "$said"
[ "$(status_of latest/write)" = 404 ] || die "the restore has taken its own last backup: $said"
as_printed "$(sed -n 's/.*present data later:/ /p' <<< "$said")" before-restore --yes --no-last-backup
reads "$(service_url)" latest/write kept
listed=$(rollout backups)
[[ $listed == *'claim  '*before-restore*claim,bucket* ]] || die "$listed"

# The Job fails after the claims are gone, and the printed command runs it again.
damage_saved_keys
mutate broken '' pods "object.metadata.?generateName.orValue('') == 'restore-'" "op: 'add', value: '--unknown', \
path: '/spec/containers/' + string(size(object.spec.containers) - 1) + '/args/-'"
rollout_refuses 'the restore has failed' restore --yes --no-last-backup
k delete mutatingadmissionpolicybinding,mutatingadmissionpolicy broken > /dev/null
as_printed "$refusal" 'rollout restore'
saved_keys_are_back
obstacles_down
