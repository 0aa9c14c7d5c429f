# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Restarts leave no gap in the archive. Then keys are deleted by mistake while a client writes, and all volumes are lost.
# The command that `rollout recover` prints returns the cluster to the second before the mistake.
in_production || return 0
stage_begin
eventually 240 "the archive has a recoverable period" archived_beyond "$(date +%s)"

gaps=$(archive_field gaps)
kn delete pods -l app.kubernetes.io/name=store > /dev/null &
restarts=$!
kn rollout restart deployment/archiver > /dev/null
wait "$restarts"
kn rollout status deployment/archiver --timeout=120s > /dev/null
eventually 300 "full strength" strong
eventually 120 "the archive passes the restarts" archived_beyond "$(date +%s)"
# The new archiver learns of the old one's last objects when it lists the bucket again, a minute after its start.
has_no_new_gap() { [ "$(archive_field gaps)" -le "$gaps" ] || { echo "$(archive_field gaps) gaps, and $gaps before"; return 1; }; }
eventually 120 "the restarts have left no gap" has_no_new_gap
writers_clean

load_start across
target=$(($(date +%s) + 6))
eventually 120 "the archive passes the target" archived_beyond $((target + 3))
load_stop across
[ "$(http DELETE "$(service_url)/v1/kv?prefix=load/" | sed -n 1p)" = 200 ] || die "load/ was not deleted"
put "$(service_url)" life/after-mistake lost
eventually 120 "the archive passes the mistake" archived_beyond $(($(date +%s) + 1))

kn delete pvc --all --wait=false > /dev/null
kn delete pods -l app.kubernetes.io/part-of=ashlar --grace-period=1 > /dev/null
waits_for_decision
rollout wipe --yes
[ "$(status_of life/after-mistake)" = 404 ] || die "the wiped cluster has an old key"
put "$(service_url)" life/empty-cluster serves
eventually 180 "the empty cluster has a timeline of its own" archived_beyond "$(date +%s)"
! refused=$(rollout recover latest) || die "latest was not refused with two timelines: $refused"
[[ $refused == *'several timelines'*'choose a timeline'*'delete nothing'* && $refused != *'delete pvc'* ]] || die "unexpected refusal: $refused"

steps=$(rollout recover "$(date -u -d "@$target" +%Y-%m-%dT%H:%M:%SZ)") || die "$steps"
[[ $steps == *'the backup is verified'* ]] || die "$steps"
reads "$(service_url)" life/empty-cluster serves
steps=$(as_printed "$steps" 'rollout restore' --yes) || die "$steps"
[[ $steps == *'verified /backup/point-in-time-'* ]] || die "another backup was verified: $steps"
becomes_healthy
was_seeded

[ "$(status_of life/after-mistake)" = 404 ] || die "a key that was written after the target is there"
# The log has the second in which each response came.
first_late=$(in_client "awk '\$(NF - 1) - \$3 > $target + 1 {print \$1; exit}' /tmp/across.log")
[ "$(status_of "load/across/${first_late:?}")" = 404 ] || die "write $first_late of the client was sent after the target, and is there"
in_client "awk '\$(NF - 1) < $target - 2' /tmp/across.log > /tmp/across.early; mv /tmp/across.early /tmp/across.log"
all_stages_are_there
[[ ! $(kn get jobs -o name) =~ recover|restore ]] || die "a Job of the recovery is left"
eventually 180 "the restored cluster is archived" archived_beyond "$(date +%s)"
