# Lets the leading coordinator run the stores' rollout. The stores need ../metrics, and the annotation ashlar.dev/rollout.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - access.yaml
  - network.yaml
patches:
  - path: automatic.yaml
