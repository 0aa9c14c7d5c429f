# The environment that runs: rolling, partitioned, stopped or recovery. `make switch TO=partitioned` changes it here and in the other service.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
# Objects that components add without a namespace get the namespace of the StatefulSet.
replacements:
  - source: {kind: StatefulSet, name: store, fieldPath: metadata.namespace}
    targets: # "no namespace" is the first selector before kustomize 5.8, and the second from then on
      - {select: {namespace: default}, fieldPaths: [metadata.namespace], options: {create: true}}
      - {select: {namespace: '^$'}, fieldPaths: [metadata.namespace], options: {create: true}}
  # A pod reports the tag of its image as its version, also when the image got that tag after its build.
  - source: {kind: StatefulSet, name: store, fieldPath: 'spec.template.spec.containers.[name=store].image'}
    targets:
      - select: {kind: StatefulSet, name: store}
        fieldPaths: ['spec.template.spec.containers.[name=store].env.[name=ASHLAR_VERSION].value']
        options: {create: true}
# Version, replicas and settings are in overlays/rolling. Use `make switch` for this path: see docs/operations/environments.md.
resources:
  - ../../rolling/store
components:
  # Requests must show a token; `open` in place of `auth` takes them from everybody. The same in both services.
  - ../../../components/auth
