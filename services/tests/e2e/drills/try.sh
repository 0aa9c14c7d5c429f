# The trial of the manual: gitops/try by a git URL, with the images as parameters, here with five coordinators in a namespace
# whose name makes their records too long for one answer of DNS. It runs beside the cluster of the other drills.
client_up
trial=ashlar-trial-with-a-long-name
mkdir -p "$work/try"
cat > "$work/try/kustomization.yaml" << Y
resources: ['file://$repository//gitops/try']
images:
  - {name: registry.example/ashlar/store, newName: $REGISTRY/ashlar/store}
  - {name: registry.example/ashlar/coordinator, newName: $REGISTRY/ashlar/coordinator}
namespace: $trial
replicas: [{name: coordinator, count: 5}]
patches:
  - target: {kind: StatefulSet, name: coordinator}
    patch: |
      {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: coordinator},
       spec: {template: {spec: {containers: [{name: coordinator, env: [{name: ASHLAR_EXPECT, value: '5'}]}]}}}}
Y
began=$(now_ms)
k apply -k "$work/try" > /dev/null
(
  namespace=$trial
  for service in coordinator store; do kn rollout status "statefulset/$service" --timeout=300s > /dev/null; done
  eventually 120 "first write" put "$(service_url)" hello world
  reads "$(service_url)" hello world
)
seen "a write is acknowledged $(ms_since "$began") after the one command"
(namespace=$trial; delete_namespace)
