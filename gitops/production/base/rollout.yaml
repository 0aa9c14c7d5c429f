# The defaults of the automatic rollout, which the overlay's settings.yaml overrides: docs/operations/automatic.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
  annotations:
    ashlar.dev/rollout: automatic
    ashlar.dev/rollout-soak: 60s
    ashlar.dev/rollout-timeout: 10m
    ashlar.dev/rollout-thresholds: ''
    ashlar.dev/rollout-retry: '0'
    ashlar.dev/rollout-skip: '0'
spec:
  updateStrategy:
    rollingUpdate:
      partition: 1000000 # above any number of replicas, so only the coordinator starts a new revision
