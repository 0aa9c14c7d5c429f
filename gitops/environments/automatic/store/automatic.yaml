# Settings of the automatic rollout. A change of this file restarts no pod.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
  annotations:
    # The coordinator grows the stores' claims to this size.
    # ashlar.dev/disk-size: 10Gi
    ashlar.dev/rollout: automatic
    # How long the updated pods are judged before each further pod.
    ashlar.dev/rollout-soak: 60s
    # How long a step may wait for a pod or for evidence.
    ashlar.dev/rollout-timeout: 10m
    # Such as 'LATENCY_FACTOR=5 LAG_MAX=30'.
    ashlar.dev/rollout-thresholds: ''
    # Raise this number to judge a rejected revision again.
    ashlar.dev/rollout-retry: '0'
    # Raise this number to roll out the revision of that commit without judgement.
    ashlar.dev/rollout-skip: '0'
spec:
  updateStrategy:
    rollingUpdate:
      # Do not edit. It is above any number of replicas, so only the coordinator starts a new revision.
      partition: 1000000
