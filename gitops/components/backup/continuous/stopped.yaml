apiVersion: builtin
kind: PatchTransformer
metadata:
  name: no-archiver-without-stores
target: {kind: Deployment, name: archiver, annotationSelector: stores=0}
patch: '[{"op": "replace", "path": "/spec/replicas", "value": 0}]'
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: forget-stores
target: {kind: Deployment, name: archiver}
patch: '[{"op": "remove", "path": "/metadata/annotations/stores"}]'
