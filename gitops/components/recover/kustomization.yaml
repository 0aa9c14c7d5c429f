# The Job that makes a backup of a past time from the archive. `make recover` adds it, with its name, image and time:
# docs/operations/point-in-time.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - recover.yaml
