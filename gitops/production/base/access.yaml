# The leading coordinator runs the stores' rollout, and reports the cluster's health to Argo CD.
# docs/operations/security.md says what these rights permit.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rollout
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [store], verbs: [get, patch]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [coordinator], verbs: [get]}
  # Only an event tells why the API server has refused a pod.
  - {apiGroups: [''], resources: [events], verbs: [create, list]}
  # The record of verdicts. The coordinator creates it, so that no sync or prune touches it.
  - {apiGroups: [''], resources: [configmaps], resourceNames: [rollout-record], verbs: [get, create, patch]}
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [get, patch]
    resourceNames: [data-store-0, data-store-1, data-store-2, data-store-3, data-store-4, data-store-5,
                    data-store-6, data-store-7, data-store-8, data-store-9, data-store-10, data-store-11,
                    data-store-12, data-store-13, data-store-14, data-store-15]
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, delete]
    # A Role has no patterns. Add names for more than 16 stores.
    resourceNames: [store-0, store-1, store-2, store-3, store-4, store-5, store-6, store-7,
                    store-8, store-9, store-10, store-11, store-12, store-13, store-14, store-15]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rollout
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rollout}
subjects:
  - {kind: ServiceAccount, name: coordinator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: health
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [coordinator], verbs: [get, patch]}
  - {apiGroups: [batch], resources: [cronjobs], resourceNames: [backup], verbs: [get]}
  # A CronJob's status does not show failures, and its Jobs have no fixed names.
  - {apiGroups: [batch], resources: [jobs], verbs: [list]}
  # Only a pod's status tells that its image does not exist.
  - apiGroups: ['']
    resources: [pods]
    verbs: [get]
    resourceNames: [coordinator-0, coordinator-1, coordinator-2, coordinator-3, coordinator-4, coordinator-5,
                    coordinator-6, coordinator-7, coordinator-8]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: health
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: health}
subjects:
  - {kind: ServiceAccount, name: coordinator}
