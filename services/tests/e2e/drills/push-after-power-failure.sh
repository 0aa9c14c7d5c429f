# All stores lose their power, and a new version is pushed while they come back on the old one. From the first moment at which every shard serves again, no
# request fails, and at most one store is away at a time.
client_up
put "$(service_url)" drill/power kept
old=$(current_version store) new=$old-power
retag ashlar/store "$old" "$new"
for i in 0 1 2; do uids[i]=$(pod_field "store-$i" '{.metadata.uid}'); done
kn delete pods --grace-period=0 --force -l 'app.kubernetes.io/name=store' > /dev/null 2>&1
for i in 0 1 2; do eventually 60 "store-$i is started again" another_pod "store-$i" "${uids[i]}"; done
set_version store "$new"
push "Stores to $new"
began=$(now_ms)
eventually 180 "every shard serves again" every_shard_writes
seen "every shard serves again $(ms_since "$began") after the push"
load_start power
fewest_serving 400
seen "$new runs everywhere $(ms_since "$began") after the push; at least $fewest stores served all the time"
load_clean power
reads "$(service_url)" drill/power kept
[ "$fewest" -lt 99 ] || die "the update was over before a store was counted"
[ "$fewest" -ge 2 ] || die "only $fewest stores served at some moment"
