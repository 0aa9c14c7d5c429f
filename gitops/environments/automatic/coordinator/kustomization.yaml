# The coordinators of overlays/rolling, with the rights to roll out the stores. They themselves roll as in `rolling`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../overlays/rolling/coordinator
components:
  - ../../../components/automatic/controller
replacements:
  - source: {kind: StatefulSet, name: coordinator, fieldPath: metadata.namespace}
    targets: # "no namespace" is the first selector before kustomize 5.8, and the second from then on
      - {select: {namespace: default}, fieldPaths: [metadata.namespace], options: {create: true}}
      - {select: {namespace: '^$'}, fieldPaths: [metadata.namespace], options: {create: true}}
      - {select: {kind: RoleBinding, name: rollout}, fieldPaths: [subjects.0.namespace], options: {create: true}}
