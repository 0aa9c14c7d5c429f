# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# All volumes are lost, that of the backups too. Plain commits verify the backup in S3, and restore it.
in_production || return 0
stage_begin
writers_clean
back_up_now backup-now
[[ $(kn logs job/backup-now) == *"copied to"* ]] || die "not copied: $(kn logs job/backup-now)"
kn delete job backup-now > /dev/null
put "$(service_url)" life/after-backup lost

component_on stop
push "Stop"
eventually 300 "all pods are gone" no_pods
kn delete pvc backup > /dev/null
component_on restore
push "Verify the backup"
has_verified() { [ "$(kn get job restore -o 'jsonpath={.status.succeeded}')" = 1 ] || { kn logs job/restore --tail=3; return 1; }; }
eventually 300 "the Job has verified the backup" has_verified
[[ $(kn logs job/restore) == *"copied from"* ]] || die "not from the storage: $(kn logs job/restore)"
file=$(kn logs job/restore | sed -n 's/^restore: verified \([^ ]*\) .*/\1/p')
[ -n "$file" ] || die "the Job names no backup: $(kn logs job/restore --tail=5)"
echo "restoreFrom=$file" >> "$(overlay_file parameters.env)"
component_off restore
push "Pin the backup"
eventually 300 "Argo CD has removed the Job, and shows the stop" health_is Suspended
delete_data_claims
component_off stop
component_on restore
push "Restore"
becomes_healthy
[ "$(kn get job restore -o 'jsonpath={.status.succeeded}')" = 1 ] || die "Argo CD shows Healthy before the restore is done"
was_seeded
all_stages_are_there
[ "$(status_of life/after-backup)" = 404 ] || die "a key that was written after the backup is there"

before=$(store_uids)
component_off restore
edit parameters.env '/^restoreFrom=/d'
push "End the restore"
becomes_healthy
[ "$(store_uids)" = "$before" ] || die "the end of the restore has restarted a store"
