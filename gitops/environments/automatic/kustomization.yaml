# The objects and settings of this environment as a component for both services, which production/base uses.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - coordinator/access.yaml
  - coordinator/network.yaml
  - store/network.yaml
patches:
  - path: store/automatic.yaml
  - path: coordinator/automatic.yaml
