# The coordinators' part of the automatic rollout and of the health report: docs/operations/health.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
spec:
  template:
    spec:
      automountServiceAccountToken: true
      containers:
        - name: coordinator
          env:
            # A coordinator reports only if it knows its revision. Argo CD ignores the report of a replaced revision.
            - name: POD_REVISION
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['controller-revision-hash']"}
            - {name: ASHLAR_AUTOMATIC_ROLLOUT, value: 'true'}
            # Empty disks serve nothing until the Job init or restore has run. A formed cluster ignores it.
            - {name: ASHLAR_AWAIT_RESTORE, value: 'true'}
