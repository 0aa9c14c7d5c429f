# Continuous backup to the bucket of the Secret ashlar-s3: docs/operations/backup.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {name: archiver|store-archiver, annotationSelector: ashlar.dev/omit=unused}
    patch: '[{"op": "remove", "path": "/metadata/annotations/ashlar.dev~1omit"}]'
  - target: {kind: StatefulSet, name: store}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/log-reserve: wanted}}}'
