# shellcheck shell=bash disable=SC2154 # sourced by ../run
# `make release AUTO=1` of a version that crashes when it starts: the release is reverted, and no request fails.
client_up
retag ashlar/store "$(current_version store)" "$built_version-crashing" ASHLAR_ELECTION_MS=0
load_start crashing
look_for "store-2 gets a version that crashes before it registers, so it stays down; the other two serve, and a commit reverts the release."
release_is_reverted "$built_version-crashing" 'store-2 (has crashed|is in CrashLoopBackOff)'
load_clean crashing
