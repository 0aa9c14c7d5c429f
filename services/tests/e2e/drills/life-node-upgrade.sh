# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A drain leaves two stores on one node, and the status names the pod to move. With the component separate-nodes, every
# node is drained in turn. Afterwards the status has no warning, and writes survive the loss of a node.
in_production || return 0
on_test_cluster || return 0
stage_begin
all_are_ready() {
  local pod
  for pod in $(store_names) coordinator-{0,1,2}; do eventually 240 "$pod is back" pod_ready "$pod"; done
}
shared_nodes() { # SERVICE
  kn get pods -l "app.kubernetes.io/name=$1" -o 'jsonpath={range .items[*]}{.spec.nodeName}{"\n"}{end}' | sort | uniq -d
}
store_to_move() { strong && cluster_view | grep -oP "quorum_at_risk: the loss of node $(shared_nodes store) [^\"]* Move \Kstore-\d"; }
has_no_warning() { # PATTERN
  local view
  view=$(cluster_view) && [[ $view == *'"health":"ok"'* ]] && ! grep -o "quorum_at_risk[^\"]*$1" <<< "$view"
}

drain_and_uncordon "$(pod_field store-2 '{.spec.nodeName}')"
all_are_ready
eventually 60 "the status names a store to move" store_to_move
pod=$(store_to_move) node=$(shared_nodes store)
cordon "$node"
kn delete pod "$pod" > /dev/null
all_are_ready
uncordon "$node"
seen "moved $pod from $node, as the status advised"
eventually 60 "the warning about the stores ends" has_no_warning store-

component_on components/separate-nodes
push_revision "Separate nodes"
becomes_healthy
for node in $(k get nodes -o 'jsonpath={.items[*].metadata.name}'); do drain_and_uncordon "$node"; done
all_are_ready
for service in store coordinator; do
  prints_nothing shared_nodes $service || die "pods share a node: $(kn get pods -o wide)"
done
eventually 120 "the status has no warning" has_no_warning ''
writers_clean

# The client's node has to survive.
lost=store-0 other=store-1
[ "$(pod_field $lost '{.spec.nodeName}')" != "$(k -n "$client_namespace" get pod client -o 'jsonpath={.spec.nodeName}')" ] ||
  lost=store-1 other=store-0
node=$(pod_field $lost '{.spec.nodeName}')
node_fault kill "$node" > /dev/null
eventually 60 "writes go on without $node" put "$(pod_url $other)" life/without-node "$node"
node_fault heal "$node" > /dev/null
eventually 240 "full strength" strong
all_are_ready

component_off components/separate-nodes
push_revision "Any nodes"
becomes_healthy
all_stages_are_there
