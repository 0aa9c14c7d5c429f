# Legacy: edit gitops/overlays/rolling/store/replicas.yaml, unless you ran `partitioned` with 0.1.0.
# The number of pods: three or more.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  replicas: 3
