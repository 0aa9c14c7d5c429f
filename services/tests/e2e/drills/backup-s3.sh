# Backups leave the cluster: the nightly Job copies its file to S3-compatible storage. All claims are deleted, that of the backups too, and a new
# cluster is filled from the storage, by commits.
# S3_URL, S3_KEY_ID and S3_SECRET name a bucket; without them SeaweedFS runs beside the test cluster.
kn get cronjob backup > /dev/null 2>&1 || die "environment $ENVIRONMENT has no backup: run this drill with ENVIRONMENT=partitioned"
client_up
plain=$(head_commit)
s3_secret
add_component store backup/s3
add_component store restore/s3
push "Backups to S3"
wait_services
for i in 1 2 3 4 5; do put "$(service_url)" "s3/$i" "value $i"; done
kn delete job backup-s3 --ignore-not-found > /dev/null
kn create job backup-s3 --from=cronjob/backup > /dev/null
kn wait --for=condition=Complete job/backup-s3 --timeout=300s > /dev/null || die "no backup: $(kn logs job/backup-s3 --tail=5)"
[[ $(kn logs job/backup-s3) == *"copied to"* ]] || die "not copied: $(kn logs job/backup-s3)"
seen "the backup is in the storage"
kn delete job backup-s3 > /dev/null
switch_environment stopped
eventually 240 "all pods are gone" no_pods
kn delete pvc --all > /dev/null
began=$(now_ms)
switch_environment recovery
[[ $(kn logs job/restore) == *"copied from"* ]] || die "not from the storage: $(kn logs job/restore)"
for i in 1 2 3 4 5; do eventually 60 "s3/$i is back" reads "$(service_url)" "s3/$i" "value $i"; done
seen "every key is back from the storage $(ms_since "$began") after the push"
revert_to "$plain" "Without S3"
wait_services
kn delete secret ashlar-s3 > /dev/null
[ -z "${s3_server:-}" ] || s3_down
