# Selects Ashlar's container by name and moves it ahead of any sidecar, for the components that patch `containers/0`.
# Those must append: a merge by name puts new entries first, and another order of variables would restart all pods.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: store}
    patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: store}
      spec: {template: {spec: {containers: [{name: store}]}}}
  - target: {kind: StatefulSet, name: coordinator}
    patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: coordinator}
      spec: {template: {spec: {containers: [{name: coordinator}]}}}
