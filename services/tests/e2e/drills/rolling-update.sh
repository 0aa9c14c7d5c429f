# One push of a tag: the stores restart one after the other, highest ordinal first, and no request fails.
# Environment: overlays/rolling
client_up
old=$(current_version store)
next_version
retag ashlar/store "$old" "$new"
load_start rolling
look_for "store-2, store-1 and store-0 get the new version in turn, each only when the other two serve."
set_version store "$new"
push "Roll the stores to $new"
began=$(now_ms)
restarting() { [ -n "$(pod_field store-2 '{.metadata.deletionTimestamp}')" ] || [[ $(pod_field store-2 '{.spec.containers[0].image}') == *:$new ]]; }
eventually 120 "the first pod restarts" restarting
seen "first pod restarting $(ms_since "$began") after the push"
wait_app store 300
seen "Synced and Healthy $(ms_since "$began") after the push"
all_stores_run "$new"
load_clean rolling
