# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Keys are deleted by mistake. `make recover` verifies a backup of the time before, and only then are claims deleted.
in_production || return 0
stage_begin
eventually 240 "the archive has a recoverable period" archived_beyond "$(date +%s)"
writers_clean
target=$(($(date +%s) + 3))
eventually 120 "the archive passes the target" archived_beyond $((target + 1))
[ "$(http DELETE "$(service_url)/v1/kv?prefix=load/" | sed -n 1p)" = 200 ] || die "load/ was not deleted"
put "$(service_url)" life/after-mistake lost
eventually 120 "the archive passes the mistake" archived_beyond $(($(date +%s) + 1))

steps=$(rollout recover "$(date -u -d "@$target" +%Y-%m-%dT%H:%M:%SZ)") || die "$steps"
[[ $steps == *'the backup is verified'* ]] || die "$steps"
reads "$(service_url)" life/after-mistake lost
rollout switch stopped
steps=$(rollout verify-backup) || die "$steps"
[[ $steps == *'verified /backup/point-in-time-'* ]] || die "another backup was verified: $steps"
delete_data_claims
rollout switch recovery
rollout switch automatic
becomes_healthy
all_stages_are_there
[ "$(status_of life/after-mistake)" = 404 ] || die "a key that was written after the target is there"
[[ ! $(kn get jobs -o name) =~ recover|restore ]] || die "a Job of the recovery is left"
