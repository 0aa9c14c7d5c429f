# shellcheck shell=bash disable=SC2154 # sourced by ../run
# `make release AUTO=1` of a version that becomes ready but fails every write: Kubernetes and Argo CD see nothing wrong,
# the comparison with the other stores does, and the release is reverted. No acknowledged write is lost.
client_up
retag ashlar/store "$(current_version store)" "$built_version-failing" ASHLAR_VALUE_BYTES_MAX=1
load_start failing
release_is_reverted "$built_version-failing" 'the updated pods refused'
load_stop failing
[ "$load_retried" -gt 0 ] || die "the client has met no failure"
no_write_lost
