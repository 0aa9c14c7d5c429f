# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A node is drained. Its pods move to the other nodes, and no request fails.
in_production || return 0
! covered_by life-node-upgrade || return 0
stage_begin
node=$(pod_field store-2 '{.spec.nodeName}') uid=$(pod_field store-2 '{.metadata.uid}')
drain_and_uncordon "$node"
eventually 240 "store-2 is back" pod_replaced store-2 "$uid"
eventually 240 "all stores serve" stores_serve "$(current_version store)"
becomes_healthy
writers_clean
