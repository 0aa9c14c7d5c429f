# shellcheck shell=bash disable=SC2154 # sourced by ../run
# Point-in-time recovery by commits. A client keeps writing, a prefix is deleted by mistake, and all volumes are lost with
# the archiver's pod. `make recover` then returns the cluster to the second before the mistake.
# S3_URL, S3_KEY_ID and S3_SECRET name a bucket; without them SeaweedFS runs beside the test cluster.
kn get cronjob backup > /dev/null 2>&1 || die "environment $ENVIRONMENT has no backup: run this drill with ENVIRONMENT=partitioned"
client_up
plain=$(head_commit)
s3_secret

add_component store backup/s3
add_component store backup/continuous
push "Continuous backup"
wait_services
eventually 180 "the live view has a recoverable period" archived_beyond "$(date +%s)"
for i in 1 2 3 4 5; do put "$(service_url)" "app/$i" "value $i"; done

look_for "all stores and the archiver restart under load, and the archive gets no gap."
load_start pitr
gaps=$(archive_field gaps)
kn delete pod store-0 store-1 store-2 > /dev/null &
restarts=$!
kn rollout restart deployment/archiver > /dev/null
wait "$restarts"
wait_services
kn rollout status deployment/archiver --timeout=120s > /dev/null
eventually 120 "the archive passes the restarts" archived_beyond "$(date +%s)"
# The new archiver learns of the old one's last objects when it lists the bucket again, a minute after its start.
has_no_new_gap() { [ "$(archive_field gaps)" -le "$gaps" ] || { echo "$(archive_field gaps) gaps, and $gaps before"; return 1; }; }
eventually 120 "the restarts have left no gap" has_no_new_gap
seen "the restarts have left no gap"

target=$(($(date +%s) + 3))
eventually 30 "the target has passed" has_passed "$target"
look_for "app/ is deleted by mistake while the client writes; then every volume is deleted, with every pod."
[ "$(http DELETE "$(service_url)/v1/kv?prefix=app/" | head -1)" = 200 ] || die "app/ was not deleted"
put "$(service_url)" after/mistake later
eventually 120 "the archive passes the mistake" archived_beyond $((target + 5))
load_stop pitr
kn delete pvc --all --wait=false > /dev/null
kn delete pods -l app.kubernetes.io/part-of=ashlar --grace-period=1 > /dev/null
is_empty() { [ "$(status_of after/mistake)" = 404 ]; }
eventually 300 "an empty cluster has formed" is_empty
eventually 180 "the empty cluster has a timeline of its own" archived_beyond "$(date +%s)"

! refused=$(rollout recover latest) || die "latest was not refused with two timelines: $refused"
[[ $refused == *'several timelines'*'delete nothing'* && $refused != *'delete pvc'* ]] || die "unexpected refusal: $refused"
seen "AT=latest could mean the empty cluster, and is refused"

began=$(now_ms)
steps=$(rollout recover "$(date -u -d "@$target" +%Y-%m-%dT%H:%M:%SZ)") || die "$steps"
seen "$(ms_since "$began") after the command: $(grep -m 1 'verified;' <<< "$steps")"
[ "$(grep -c '^  ' <<< "$steps")" = 4 ] || die "make recover has not printed four steps: $steps"
while read -r -a step; do
  case ${step[0]} in
    make) rollout switch "${step[2]#TO=}" > /dev/null < /dev/null || die "${step[*]} has failed" ;;
    *) eventually 240 "all pods are gone" no_pods; k "${step[@]:1}" > /dev/null < /dev/null ;;
  esac
done < <(grep '^  ' <<< "$steps")
seen "the four steps are done $(ms_since "$began") after the command"

for i in 1 2 3 4 5; do eventually 60 "app/$i is back" reads "$(service_url)" "app/$i" "value $i"; done
[ "$(status_of after/mistake)" = 404 ] || die "a key that was written after the target is there"
# The log has the second in which each response came.
first_late=$(in_client "awk '\$(NF - 1) - \$3 > $target + 1 {print \$1; exit}' /tmp/pitr.log")
[ "$(status_of "load/pitr/${first_late:?}")" = 404 ] || die "write $first_late of the client was sent after the target, and is there"
in_client "awk '\$(NF - 1) < $target - 2' /tmp/pitr.log > /tmp/pitr.early; mv /tmp/pitr.early /tmp/pitr.log"
load_verify pitr
no_write_lost
seen "app/ is back, with the client's $(in_client 'wc -l < /tmp/pitr.log') writes before the target, and without later ones"
[ -z "$(kn get jobs -o name | grep -E 'recover|restore' || true)" ] || die "a Job of the recovery is left"
eventually 180 "the restored cluster is archived" archived_beyond "$(date +%s)"

revert_to "$plain" "Without continuous backup"
wait_services
kn delete secret ashlar-s3 > /dev/null
[ -z "${s3_server:-}" ] || s3_down
