# A second push comes while the first one restarts its first pod: every store ends on the second version, and no request fails.
client_up
old=$(current_version store)
load_start second
began=$(now_ms)
for version in "$old-first" "$old-second"; do
  retag ashlar/store "$old" "$version"
  uid=$(pod_field store-2 '{.metadata.uid}')
  set_version store "$version"
  push "Stores to $version"
  [ "$version" = "$old-second" ] || eventually 120 "store-2 is replaced" another_pod store-2 "$uid"
done
fewest_serving 400
for i in 0 1 2; do
  [[ $(pod_field "store-$i" '{.spec.containers[0].image}') == *:$old-second ]] || die "store-$i does not run $old-second"
done
seen "every store runs the second version $(ms_since "$began") after the first push; at least $fewest stores served all the time"
load_clean second
