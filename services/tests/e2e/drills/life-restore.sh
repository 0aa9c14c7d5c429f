# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# All volumes are lost, that of the backups too. Three plain commits restore the cluster from S3.
in_production || return 0
stage_begin
writers_clean
back_up_now backup-now
kn delete job backup-now > /dev/null
put "$(service_url)" life/after-backup lost

component_on stop
push "Stop"
eventually 300 "all pods are gone" no_pods
kn delete pvc --all > /dev/null
component_off stop
component_on restore
push "Restore"
becomes_healthy
[ "$(kn get job restore -o 'jsonpath={.status.succeeded}')" = 1 ] || die "Argo CD shows Healthy before the restore is done"
all_stages_are_there
[ "$(status_of life/after-backup)" = 404 ] || die "a key that was written after the backup is there"

before=$(store_uids)
component_off restore
push "End the restore"
becomes_healthy
[ "$(store_uids)" = "$before" ] || die "the end of the restore has restarted a store"
