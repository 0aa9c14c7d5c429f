# Legacy: edit gitops/overlays/rolling/coordinator/replicas.yaml, unless you ran `partitioned` with 0.1.0.
# The number of pods: one, three or five. Their group is formed with so many, and keeps that number.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
spec:
  replicas: 3
