# The stores without their copy of the parameters: kustomize refuses an object that comes twice, and the coordinators bring it, too.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../overlays/rolling/store
patches:
  - patch: |
      $patch: delete
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: parameters, namespace: ashlar}
