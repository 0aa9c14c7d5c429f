# The coordinators read the stores' metrics.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rollout-metrics
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: store, app.kubernetes.io/part-of: ashlar}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: coordinator, app.kubernetes.io/part-of: ashlar}
      ports: [{port: management, protocol: TCP}]
