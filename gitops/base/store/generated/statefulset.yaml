apiVersion: apps/v1
kind: StatefulSet
metadata:
  labels:
    app.kubernetes.io/managed-by: quarkus
    app.kubernetes.io/name: store
    app.kubernetes.io/part-of: ashlar
  name: store
spec:
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: store
      app.kubernetes.io/part-of: ashlar
  serviceName: store
  template:
    metadata:
      labels:
        app.kubernetes.io/managed-by: quarkus
        app.kubernetes.io/name: store
        app.kubernetes.io/part-of: ashlar
    spec:
      containers:
        - env:
            - name: ASHLAR_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ASHLAR_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: ASHLAR_NODE
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: ASHLAR_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: "metadata.labels['topology.kubernetes.io/zone']"
          image: ashlar/store
          imagePullPolicy: IfNotPresent
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /q/health/live
              port: 9000
              scheme: HTTP
            initialDelaySeconds: 0
            periodSeconds: 10
            successThreshold: 1
            timeoutSeconds: 5
          name: store
          ports:
            - containerPort: 8080
              name: http
              protocol: TCP
            - containerPort: 9000
              name: management
              protocol: TCP
            - containerPort: 8090
              name: peer
              protocol: TCP
          readinessProbe:
            failureThreshold: 2
            httpGet:
              path: /q/health/ready
              port: 9000
              scheme: HTTP
            initialDelaySeconds: 0
            periodSeconds: 1
            successThreshold: 1
            timeoutSeconds: 3
          startupProbe:
            failureThreshold: 300
            httpGet:
              path: /q/health/started
              port: 9000
              scheme: HTTP
            initialDelaySeconds: 0
            periodSeconds: 1
            successThreshold: 1
            timeoutSeconds: 3
      serviceAccountName: store
      terminationGracePeriodSeconds: 10
