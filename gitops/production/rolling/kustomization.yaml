# Plain rolling updates instead of automatic canaries: Kubernetes updates all stores, one at a time.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  # By the annotation, so that ../partition wins in either order.
  - target: {kind: StatefulSet, name: store, annotationSelector: ashlar.dev/rollout}
    patch: |
      - {op: remove, path: /metadata/annotations/ashlar.dev~1rollout}
      - {op: replace, path: /spec/updateStrategy/rollingUpdate/partition, value: 0}
