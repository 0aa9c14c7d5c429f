# The volume is optional: without the ConfigMap, pods still start, and accept only the tokens of ashlar-auth.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
spec:
  template:
    spec:
      containers:
        - name: coordinator
          env:
            - {name: ASHLAR_AUTH_ACCESS_FILE, value: /etc/ashlar/logins/access}
            - {name: ASHLAR_AUTH_CACHE_DIR, value: /tmp/logins}
          volumeMounts: [{name: logins, mountPath: /etc/ashlar/logins, readOnly: true}]
      volumes: [{name: logins, configMap: {name: access, optional: true}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  template:
    spec:
      containers:
        - name: store
          env:
            - {name: ASHLAR_AUTH_ACCESS_FILE, value: /etc/ashlar/logins/access}
            - {name: ASHLAR_AUTH_CACHE_DIR, value: /tmp/logins}
          volumeMounts: [{name: logins, mountPath: /etc/ashlar/logins, readOnly: true}]
      volumes: [{name: logins, configMap: {name: access, optional: true}}]
