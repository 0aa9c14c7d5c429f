# shellcheck shell=bash disable=SC2154 # sourced by ../run
# A version that crashes stops at the partition, and `make rollback` takes the canary back. No request fails.
# Environment: overlays/partitioned
client_up
old=$(current_version store) others=$(old_pods)
next_version
retag ashlar/store "$old" "$new" ASHLAR_ELECTION_MS=0
canary_crashes() {
  pod_field store-2 '{.spec.containers[0].image} {.status.containerStatuses[0].restartCount}' | grep ":$new [1-9]"
}
load_start rollback

look_for "store-2 gets a version that crashes. The partition keeps it from the other two, which serve."
WAIT=0 rollout release "$new"
eventually 200 "the canary crashes" canary_crashes
seen "store-2 crashes with $new"

look_for "one commit restores the tag and the partition, and only store-2 restarts."
roll_back_by_hand "$old"
[ "$(old_pods)" = "$others" ] || die "the bad version has reached a second pod"
load_clean rollback
