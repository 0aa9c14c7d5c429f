apiVersion: builtin
kind: ReplacementTransformer
metadata:
  name: values
replacements:
  # A pod reports the tag of its image as its version, also when the image got that tag after its build.
  - source: {kind: StatefulSet, name: store, fieldPath: 'spec.template.spec.containers.[name=store].image'}
    targets:
      - select: {kind: StatefulSet, name: store}
        fieldPaths: ['spec.template.spec.containers.[name=store].env.[name=ASHLAR_VERSION].value']
        options: {create: true}
      # Argo CD ignores the images of these Jobs: ../bootstrap.
      - select: {kind: Job, name: restore}
        fieldPaths: ['spec.template.spec.containers.[name=restore].env.[name=ASHLAR_VERSION].value']
        options: {create: true}
      - select: {kind: Job, annotationSelector: ashlar.dev/recover}
        fieldPaths: ['spec.template.spec.containers.[name=recover].env.[name=ASHLAR_VERSION].value']
        options: {create: true}
  - source: {kind: StatefulSet, name: coordinator, fieldPath: 'spec.template.spec.containers.[name=coordinator].image'}
    targets:
      - select: {kind: StatefulSet, name: coordinator}
        fieldPaths: ['spec.template.spec.containers.[name=coordinator].env.[name=ASHLAR_VERSION].value']
        options: {create: true}
  - source: {kind: StatefulSet, name: coordinator, fieldPath: spec.replicas}
    targets:
      - select: {kind: StatefulSet, name: coordinator}
        fieldPaths: ['spec.template.spec.containers.[name=coordinator].env.[name=ASHLAR_EXPECT].value']
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.restoreFrom}
    targets:
      - select: {kind: Job, name: restore}
        fieldPaths: ['spec.template.spec.containers.[name=restore].args.1']
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.wipe}
    targets:
      - select: {kind: CronJob, name: backup}
        fieldPaths: ['metadata.annotations.[ashlar.dev/wipe]']
