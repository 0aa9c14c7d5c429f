# Pods with this ordinal and above run the version of overlays/rolling/store/version.yaml; the others keep theirs.
# `make release` sets replicas - 1 in the commit of the new version, and each `make promote` lowers it by one.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  updateStrategy:
    rollingUpdate:
      partition: 0
