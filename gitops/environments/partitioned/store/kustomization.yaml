# The installation of overlays/rolling, spread over zones, with a rollout that stops where rollout.yaml says and a
# backup every night.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../overlays/rolling/store
components:
  - ../../../components/zone-spread
  - ../../../components/backup
patches:
  - path: rollout.yaml
replacements:
  - source: {kind: StatefulSet, name: store, fieldPath: metadata.namespace}
    targets: # "no namespace" is the first selector before kustomize 5.8, and the second from then on
      - {select: {namespace: default}, fieldPaths: [metadata.namespace], options: {create: true}}
      - {select: {namespace: '^$'}, fieldPaths: [metadata.namespace], options: {create: true}}
transformers:
  - ../../../components/backup/filled-in
