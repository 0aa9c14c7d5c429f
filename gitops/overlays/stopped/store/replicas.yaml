apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  replicas: 0
  # Kubernetes makes this template the current revision, and later creates the pods below a partition from it. The gate
  # keeps those pods from starting. In `automatic`, the coordinator replaces them.
  template:
    spec:
      schedulingGates: [{name: ashlar.dev/stopped}]
