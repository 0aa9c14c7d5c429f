# Continuous backup to the bucket of the Secret ashlar-s3: docs/operations/point-in-time.md. List it after backup/s3, and
# before backup/identity, openshift and tls, which patch the archiver. Adding it restarts the stores, one at a time.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../../main-container
resources:
  - archiver.yaml
patches:
  - target: {kind: StatefulSet, name: store}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_LOG_RESERVE, value: 'true'}
replacements:
  - source: {kind: StatefulSet, name: store, fieldPath: spec.template.spec.containers.0.image}
    targets:
      - select: {kind: Deployment, name: archiver}
        fieldPaths: [spec.template.spec.containers.0.image]
  - source: {kind: StatefulSet, name: store, fieldPath: spec.replicas}
    targets:
      - select: {kind: Deployment, name: archiver}
        fieldPaths: [metadata.annotations.stores]
# Transformers run after replacements. They stop the archiver with the stores, in the environment `stopped`.
transformers:
  - stopped.yaml
