# The installation of overlays/rolling. The leading coordinator rolls out each change of the stores' pod template, and
# takes a bad one back: docs/operations/automatic.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../overlays/rolling/store
components:
  - ../../../components/automatic/metrics
patches:
  - path: automatic.yaml
replacements:
  - source: {kind: StatefulSet, name: store, fieldPath: metadata.namespace}
    targets: # "no namespace" is the first selector before kustomize 5.8, and the second from then on
      - {select: {namespace: default}, fieldPaths: [metadata.namespace], options: {create: true}}
      - {select: {namespace: '^$'}, fieldPaths: [metadata.namespace], options: {create: true}}
