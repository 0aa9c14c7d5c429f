# The bucket from which the Jobs of ../beside read. It replaces that of ../s3, which may stand before or after it.
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: source-of-restore
target: {name: restore, annotationSelector: ashlar.dev/source}
patch: |
  apiVersion: batch/v1
  kind: Job
  metadata: {name: restore}
  spec:
    template:
      spec:
        containers:
          - name: restore
            envFrom: [{secretRef: {name: ashlar-s3-source}}]
            volumeMounts:
              - {name: backup, mountPath: /backup, readOnly: false}
              - {name: s3, mountPath: /etc/ashlar/s3, readOnly: true}
        volumes: [{name: s3, secret: {secretName: ashlar-s3-source, defaultMode: 0440}}]
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: source-of-recover
target: {name: recover.*, annotationSelector: ashlar.dev/source}
patch: |
  apiVersion: batch/v1
  kind: Job
  metadata: {name: recover}
  spec:
    template:
      spec:
        containers: [{name: recover, envFrom: [{secretRef: {name: ashlar-s3-source}}]}]
        volumes: [{name: s3, secret: {secretName: ashlar-s3-source}}]
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: forget-source
target: {annotationSelector: ashlar.dev/source}
patch: |
  - {op: remove, path: /metadata/annotations/ashlar.dev~1source}
