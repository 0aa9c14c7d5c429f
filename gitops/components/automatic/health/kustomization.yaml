# Lets the leading coordinator report the cluster's health to Argo CD, and read the state of the backups:
# docs/operations/health.md. It needs ../controller.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - access.yaml
patches:
  - path: revision.yaml
