# shellcheck shell=bash disable=SC2154 # sourced by ../run
# A release with a manual partition: one commit makes store-2 the canary, and each further commit updates one more store.
# A deleted pod below the partition returns with the old version. No request fails.
# Environment: overlays/partitioned
client_up
old=$(current_version store)
next_version
retag ashlar/store "$old" "$new"
stores_run() { # VERSION-OF-0 VERSION-OF-1 VERSION-OF-2
  if ! { on_version 0 "$1" && on_version 1 "$2" && on_version 2 "$3"; }; then die "the stores do not run $*"; fi
  seen "store-0 runs $1, store-1 $2 and store-2 $3"
}
load_start partitioned

look_for "one commit sets the tag and partition=2, so store-2 alone gets the new version."
others=$(old_pods)
rollout release "$new"
stores_run "$old" "$old" "$new"
[ "$(old_pods)" = "$others" ] || die "a pod below the partition was replaced"

look_for "store-0 is deleted. Its ordinal is below the partition, so it returns with the old version."
uid=$(pod_field store-0 '{.metadata.uid}')
kn delete pod store-0 --wait=false > /dev/null
eventually 180 "store-0 is back and ready" pod_replaced store-0 "$uid"
wait_app store 120
stores_run "$old" "$old" "$new"

look_for "each commit lowers the partition by one, and one more store gets the new version."
rollout promote
stores_run "$old" "$new" "$new"
[ -z "${PICTURES:-}" ] || screenshots_take
rollout promote
stores_run "$new" "$new" "$new"
load_clean partitioned
