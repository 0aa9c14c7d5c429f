apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
  annotations:
    ashlar.dev/disk-size: 1Gi # raise it to grow the claims
    ashlar.dev/rollout-soak: 60s
    ashlar.dev/rollout-retry: '0' # raise it to judge a rejected revision again
    ashlar.dev/rollout-skip: '0' # raise it to roll out this commit without judgement
spec:
  template:
    spec:
      containers:
        - name: store
          env: [] # docs/settings.md
          resources:
            requests: {cpu: 100m, memory: 384Mi}
            limits: {memory: 768Mi}
