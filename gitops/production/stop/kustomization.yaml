# Stops all pods and keeps their claims. ../finish sets the replicas, since the overlay's `replicas:` runs after this.
# Together with ../restore, the Job `restore` only verifies its backup.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: store|coordinator}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/stop: wanted}}}'
  - target: {kind: Job, name: restore}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/verify: wanted}}}'
  - target: {kind: CronJob|Deployment, name: backup|archiver}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/omit: stopped}}}'
