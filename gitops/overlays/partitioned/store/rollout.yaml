# Legacy: edit gitops/environments/partitioned/store/rollout.yaml, unless you ran `partitioned` with 0.1.0.
# Pods with this ordinal and above run the version of version.yaml; those below keep the one they have. A new version starts
# as a canary with partition = replicas - 1, in the same commit as version.yaml; each later commit lowers it by one.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  updateStrategy:
    rollingUpdate:
      partition: 0
