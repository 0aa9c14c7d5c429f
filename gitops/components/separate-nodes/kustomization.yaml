# No two stores share a node, and no two coordinators. A pod stays Pending while no such node is free, as during a drain.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: store}
    patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: store}
      spec:
        template:
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - topologyKey: kubernetes.io/hostname
                    labelSelector:
                      matchLabels: {app.kubernetes.io/name: store, app.kubernetes.io/part-of: ashlar}
  - target: {kind: StatefulSet, name: coordinator}
    patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: coordinator}
      spec:
        template:
          spec:
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - topologyKey: kubernetes.io/hostname
                    labelSelector:
                      matchLabels: {app.kubernetes.io/name: coordinator, app.kubernetes.io/part-of: ashlar}
