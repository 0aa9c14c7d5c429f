apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
spec:
  template:
    spec:
      automountServiceAccountToken: true
      containers: [{name: coordinator, env: [{name: ASHLAR_AUTOMATIC_ROLLOUT, value: 'true'}]}]
