# Legacy: edit gitops/overlays/rolling/store/version.yaml, unless you ran `partitioned` with 0.1.0.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  template:
    spec:
      containers:
        - name: store
          image: ashlar/store:0.1.0
