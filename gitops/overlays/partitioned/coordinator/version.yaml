# Legacy: edit gitops/overlays/rolling/coordinator/version.yaml, unless you ran `partitioned` with 0.1.0.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
spec:
  template:
    spec:
      containers:
        - name: coordinator
          image: ashlar/coordinator:0.1.0
