# The one place that says how many pods run: one, three or five. Their group is formed with so many, and keeps that number.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
spec:
  replicas: 3
  template:
    spec:
      containers:
        - name: coordinator
          env:
            # A new cluster places its shards when so many stores are there. For one or two stores write that number, before the
            # first install: each shard then has so many replicas, for good.
            - {name: ASHLAR_EXPECT_STORES, value: '3'}
