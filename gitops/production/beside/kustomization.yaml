# A copy that runs beside another cluster: docs/operations/restore.md. The Jobs of ../restore and ../recover, which only
# read, get that cluster's bucket from the Secret ashlar-s3-source. Nothing that could write to a bucket is rendered,
# whatever other components, parameters and patches say, and no route that could take the other cluster's clients.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: CronJob|Ingress|HTTPRoute|GRPCRoute|Route}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/omit: beside}}}'
  - target: {name: archiver|store-archiver}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/omit: beside}}}'
  - target: {kind: Job, name: restore|recover.*}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/source: wanted}}}'
  # The storage may be anywhere, on any port.
  - target: {kind: NetworkPolicy, name: store-backup}
    patch: '[{"op": "add", "path": "/spec/egress/-", "value": {"ports": [{"protocol": "TCP"}]}}]'
