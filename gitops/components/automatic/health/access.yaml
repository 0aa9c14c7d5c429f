# docs/operations/security.md says what these rights permit.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: health
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [coordinator], verbs: [get, patch]}
  - {apiGroups: [batch], resources: [cronjobs], resourceNames: [backup], verbs: [get]}
  # A CronJob's status does not show failures, and its Jobs have no fixed names.
  - {apiGroups: [batch], resources: [jobs], verbs: [list]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: health
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: health}
subjects:
  - {kind: ServiceAccount, name: coordinator}
