# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The claims of all servers are lost, and later the whole namespace. Each time the cluster serves nothing, and Argo CD
# shows Degraded, until `rollout restore` or `rollout wipe` decides. No later night deletes a backup.
# Environment: production
in_production || return 0
withdraw_bad_tag
asks_for_decision() {
  waits_for_decision
  eventually 60 "the coordinators report the loss" eval \
    "kn get statefulset coordinator -o 'jsonpath={.metadata.annotations.status\.ashlar\.dev/health-cause}' | grep -x data-lost"
  eventually 60 "Argo CD shows the loss" health_is Degraded
  seen "Degraded $(ms_since "$began") after the loss of $1, and no write is served"
}
write_saved_keys
rollout backup
damage_saved_keys
rollout restore --keyspace default --prefix saved/1
reads "$(service_url)" saved/1 saved || die "the prefix is not back"
[ "$(status_of saved/2) $(status_of mistake)" = '404 200' ] || die "the restore of a prefix has changed other keys"

began=$(now_ms)
lose_data_claims
asks_for_decision 'the claims'
rollout_refuses 'waits for a restore' backup
backups_survive_31_nights failed
rollout restore --yes
saved_keys_are_back
token=$(fencing_token before-wipe)

ka delete "applications.argoproj.io/$namespace" > /dev/null
lose_namespace
began=$(now_ms)
k label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted > /dev/null
secrets_return
apply_bootstrap
asks_for_decision 'the namespace'
rollout wipe --yes
becomes_healthy
[ "$(status_of saved/1)" = 404 ] || die "the wiped cluster has an old key"
[ "$(fencing_token after-wipe)" -gt "$token" ] || die "a fencing token is not above $token"
! grep '^wipe=' "$(overlay_file parameters.env)" || die "the wipe has left its parameter"
put "$(service_url)" members/first up
backups_survive_31_nights succeeded
backups=$(rollout backups)
grep -E " bucket +full +[^ ]+ +[0-9]{3,} " <<< "$backups" || die "the bucket lacks the backup, or its keys: $backups"
: > "$work/logged" # the wipe has deleted the writes of earlier drills
