# The Job recover-ID makes a backup of a past time from the archive, which ../restore then takes. It changes nothing in
# the cluster. Parameters: recoverAt and a new recoverId; optionally recoverTimeline, recoverExclude and recoverDisk.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {name: recover|store-recover, annotationSelector: ashlar.dev/omit=unused}
    patch: '[{"op": "remove", "path": "/metadata/annotations/ashlar.dev~1omit"}]'
  - patch: |
      apiVersion: batch/v1
      kind: Job
      metadata:
        name: recover
        annotations:
          # A Job cannot be changed. The Job that replaces it finds the file, and only verifies it.
          argocd.argoproj.io/sync-options: Replace=true,Force=true
          ashlar.dev/recover: wanted # for ../finish, which cannot know the Job's name
      spec:
        template:
          spec:
            containers:
              - name: recover
                args: [recover, --job, --at=TIME, --timeline=NAME, --exclude-keyspaces=NAMES, FILE]
  # The name has every parameter, so that a changed request never finds the file of an earlier one. It replaces any
  # restoreFrom of the overlay.
  - patch: |
      apiVersion: v1
      kind: ConfigMap
      metadata: {name: parameters}
      data: {restoreFrom: /backup/point-in-time-of_TIME_TIMELINE_EXCLUDE_ID_.backup}
replacements:
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.recoverAt}
    targets:
      - select: {kind: Job, name: recover}
        fieldPaths: ['spec.template.spec.containers.[name=recover].args.2']
        options: {delimiter: '=', index: 1}
      - select: {kind: ConfigMap, name: parameters}
        fieldPaths: [data.restoreFrom]
        options: {delimiter: _, index: 1}
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.recoverTimeline}
    targets:
      - select: {kind: Job, name: recover}
        fieldPaths: ['spec.template.spec.containers.[name=recover].args.3']
        options: {delimiter: '=', index: 1}
      - select: {kind: ConfigMap, name: parameters}
        fieldPaths: [data.restoreFrom]
        options: {delimiter: _, index: 2}
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.recoverExclude}
    targets:
      - select: {kind: Job, name: recover}
        fieldPaths: ['spec.template.spec.containers.[name=recover].args.4']
        options: {delimiter: '=', index: 1}
      - select: {kind: ConfigMap, name: parameters}
        fieldPaths: [data.restoreFrom]
        options: {delimiter: _, index: 3}
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.recoverDisk}
    targets:
      - select: {kind: Job, name: recover}
        fieldPaths: ['spec.template.spec.containers.[name=recover].resources.requests.ephemeral-storage']
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.recoverId}
    targets:
      - select: {kind: ConfigMap, name: parameters}
        fieldPaths: [data.restoreFrom]
        options: {delimiter: _, index: 4}
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.restoreFrom}
    targets:
      - select: {kind: Job, name: recover}
        fieldPaths: ['spec.template.spec.containers.[name=recover].args.5']
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.recoverId}
    targets:
      - select: {kind: Job, name: recover}
        fieldPaths: [metadata.name]
        options: {delimiter: '-', index: 1}
