# The node of store-2 loses its network: writes go on through the other two; the node returns and nothing is lost.
# Environment: overlays/partitioned SEPARATE_NODES=1
client_up
cut_off_store cut
node_fault heal "$node" > /dev/null
began=$(now_ms)
eventually 120 "$node is Ready" node_ready "$node" True
eventually 180 "store-2 is ready again" pod_ready store-2
seen "$node back: store-2 ready $(ms_since "$began") later"
load_stop cut
no_write_lost
wait_app store 300
