# A version that does not exist is pushed as a canary: one store is down, the others serve, and a revert mends it.
client_up
base=$(head_commit)
uid=$(pod_field store-2 '{.metadata.uid}') others=$(pod_field store-0 '{.metadata.uid}')$(pod_field store-1 '{.metadata.uid}')
load_start bad
! refused=$(rollout release no-such-version) || die "a release of an image that does not exist was not refused"
seen "make release: ${refused#rollout: }"
set_version store no-such-version
set_partition store 2
push "A version that does not exist, past the command that refuses it"
missing() {
  local reason
  reason=$(pod_field store-2 '{.status.containerStatuses[0].state.waiting.reason}')
  [[ $reason == *Image* ]] || { echo "store-2: $reason"; return 1; }
}
eventually 120 "store-2 misses the image" missing
seen "the canary misses the image; bin/rollout status: $(rollout status | tail -1 | sed 's/^rollout: //')"
revert_to "$base" "Revert the version that does not exist"
began=$(now_ms)
eventually 300 "store-2 is back" pod_replaced store-2 "$uid"
wait_app store 300
seen "Synced and Healthy $(ms_since "$began") after the revert, without a hand on the cluster"
[ "$(pod_field store-0 '{.metadata.uid}')$(pod_field store-1 '{.metadata.uid}')" = "$others" ] || die "another store was restarted"
load_clean bad
