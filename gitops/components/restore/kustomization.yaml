# Fills a new, empty cluster from the newest file of the volume `backup`, once; see the overlay `recovery`. A cluster that holds keys is
# refused, and one that was filled is left alone, whatever becomes of the Job. With tokens in use it takes the one of the backup.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - restore.yaml
replacements:
  - source: {kind: StatefulSet, name: store, fieldPath: 'spec.template.spec.containers.[name=store].image'}
    targets:
      - select: {kind: Job, name: restore}
        fieldPaths: ['spec.template.spec.containers.[name=restore].image']
