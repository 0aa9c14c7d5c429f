# A suspended CronJob would make up for its missed run at the next start, when the cluster may still be empty.
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: no-backup-without-stores
target: {kind: CronJob, name: backup, annotationSelector: stores=0}
patch: '{$patch: delete, kind: CronJob, metadata: {name: backup}}'
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: forget-stores
target: {name: backup|store-backup, annotationSelector: stores}
patch: '[{"op": "remove", "path": "/metadata/annotations/stores"}]'
