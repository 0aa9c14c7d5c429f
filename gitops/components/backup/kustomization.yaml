# A backup every night into a claim of its own; the newest 7 are kept. List it in overlays/current/store before the
# components that patch it, such as auth and tls. An overlay that patches the stores' image also needs the transformer
# `filled-in`.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - backup.yaml
patches:
  # The environments `partitioned` and `recovery` have these objects already. Only the new ones have the annotation.
  - target: {kind: PersistentVolumeClaim|CronJob, name: backup, annotationSelector: '!stores'}
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
  - target: {kind: NetworkPolicy, name: store-backup, annotationSelector: '!stores'}
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
replacements:
  - source: {kind: StatefulSet, name: store, fieldPath: 'spec.template.spec.containers.[name=store].image'}
    targets:
      - select: {kind: CronJob, name: backup}
        fieldPaths: ['spec.jobTemplate.spec.template.spec.containers.[name=backup].image']
  - source: {kind: StatefulSet, name: store, fieldPath: spec.replicas}
    targets:
      - select: {kind: CronJob, name: backup}
        fieldPaths: [metadata.annotations.stores]
transformers:
  - stopped.yaml
