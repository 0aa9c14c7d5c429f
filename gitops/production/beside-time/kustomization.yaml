# With ../beside and ../restore, the copy has the other cluster's data of the time recoverAt. It takes the parameters of
# ../recover, whose container runs first in the Job `restore`: two Jobs of one commit would start together.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../recover
patches:
  - target: {kind: Job, name: recover.*}
    patch: |
      - {op: replace, path: /metadata/name, value: recover}
      - {op: add, path: /spec/template/spec/containers/0/env, value: [{name: ASHLAR_CHECKPOINT, value: 'true'}]}
      - {op: replace, path: /spec/template/spec/containers/0/envFrom, value: [{secretRef: {name: ashlar-s3-source}}]}
  - target: {name: recover|store-recover}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/omit: beside}}}'
  - target: {kind: Job, name: restore}
    patch: |
      - {op: add, path: /spec/template/spec/initContainers, value: [{name: recover}]}
      - {op: remove, path: /spec/podFailurePolicy/rules/0/onExitCodes/containerName}
replacements:
  - source: {kind: Job, name: recover, fieldPath: 'spec.template.spec.containers.[name=recover]'}
    targets:
      - select: {kind: Job, name: restore}
        fieldPaths: [spec.template.spec.initContainers.0]
