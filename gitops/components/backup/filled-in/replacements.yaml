# The image is that of the StatefulSet, as it is after all patches of the overlay.
apiVersion: builtin
kind: ReplacementTransformer
metadata:
  name: backup
replacements:
  - source: {kind: StatefulSet, fieldPath: 'spec.template.spec.containers.[name=store].image'}
    targets:
      - select: {kind: CronJob}
        fieldPaths: [spec.jobTemplate.spec.template.spec.containers.0.image]
