{{- /* gitops/production/base has the same objects, with the reasons for their fields. */}}
{{- if (.Values.rollout).automatic }}
{{- $ordinals := until (max 16 (.Values.store.replicas | default 3) | int) }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rollout
  namespace: {{ quote .Release.Namespace }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [store], verbs: [get, patch]}
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [coordinator], verbs: [get]}
  - {apiGroups: [''], resources: [events], verbs: [create, list]}
  - {apiGroups: [''], resources: [configmaps], resourceNames: [rollout-record], verbs: [get, create, patch]}
  - apiGroups: ['']
    resources: [persistentvolumeclaims]
    verbs: [get, patch]
    resourceNames:
      {{- range $ordinals }}
      - data-store-{{ . }}
      {{- end }}
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, delete]
    resourceNames:
      {{- range $ordinals }}
      - store-{{ . }}
      {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: health
  namespace: {{ quote .Release.Namespace }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [coordinator], verbs: [get, patch]}
  - {apiGroups: [batch], resources: [cronjobs], resourceNames: [backup], verbs: [get]}
  - {apiGroups: [batch], resources: [jobs], verbs: [list]}
  - apiGroups: ['']
    resources: [pods]
    verbs: [get]
    resourceNames:
      {{- range until 9 }}
      - coordinator-{{ . }}
      {{- end }}
{{- range list "rollout" "health" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ . }}
  namespace: {{ quote $.Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ . }}}
subjects:
  - {kind: ServiceAccount, name: coordinator, namespace: {{ quote $.Release.Namespace }}}
{{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rollout
  namespace: {{ quote .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {{ include "ashlar.selector" "coordinator" }}
  policyTypes: [Egress]
  egress:
    - ports:
        - {port: 443, protocol: TCP}
        - {port: {{ .Values.apiServerPort | default 6443 | int }}, protocol: TCP}
        - {port: 8443, protocol: TCP}
        - {port: 16443, protocol: TCP}
    - to:
        - podSelector:
            matchLabels: {{ include "ashlar.selector" "store" }}
      ports: [{port: 9000, protocol: TCP}, {port: 2379, protocol: TCP}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rollout-metrics
  namespace: {{ quote .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {{ include "ashlar.selector" "store" }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{ include "ashlar.selector" "coordinator" }}
      ports: [{port: management, protocol: TCP}]
{{- end }}
