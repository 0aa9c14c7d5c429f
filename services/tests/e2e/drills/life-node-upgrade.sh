# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# With the component separate-nodes, every node is drained in turn. Afterwards no node can cost a quorum.
in_production || return 0
stage_begin
component_on components/separate-nodes
push_revision "Separate nodes"
becomes_healthy
for node in $(k get nodes -o 'jsonpath={.items[*].metadata.name}'); do
  cordon "$node"
  k drain "$node" --ignore-daemonsets --delete-emptydir-data --pod-selector=app.kubernetes.io/part-of=ashlar --timeout=400s \
    > "$work/drain" 2>&1 || die "the drain of $node has failed: $(tail -3 "$work/drain")"
  uncordon "$node"
done
for pod in $(store_names) coordinator-{0,1,2}; do eventually 240 "$pod is back" pod_ready "$pod"; done
for service in store coordinator; do
  shared=$(kn get pods -l "app.kubernetes.io/name=$service" -o 'jsonpath={range .items[*]}{.spec.nodeName}{"\n"}{end}' | sort | uniq -d)
  [ -z "$shared" ] || die "$shared has two pods of $service"
done
has_no_warning() { strong && [[ $(cluster_view) != *quorum_at_risk* ]]; }
eventually 120 "the status has no warning" has_no_warning

component_off components/separate-nodes
push_revision "Any nodes"
becomes_healthy
writers_clean
