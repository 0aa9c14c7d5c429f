# `partitioned`, and a Job that fills the empty cluster from the newest backup: docs/operations/backup.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../partitioned/store
components:
  - ../../../components/restore
replacements:
  - source: {kind: StatefulSet, name: store, fieldPath: metadata.namespace}
    targets: # "no namespace" is the first selector before kustomize 5.8, and the second from then on
      - {select: {namespace: default}, fieldPaths: [metadata.namespace], options: {create: true}}
      - {select: {namespace: '^$'}, fieldPaths: [metadata.namespace], options: {create: true}}
transformers:
  - ../../../components/restore/filled-in
