# The OIDC provider, at any address, on the port of the parameter oidcPort.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: logins
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/part-of: ashlar}
    matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [coordinator, store]}]
  policyTypes: [Egress]
  egress:
    - ports: [{port: 443, protocol: TCP}]
