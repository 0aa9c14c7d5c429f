{{- range list "coordinator" "store" }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ . }}
  namespace: {{ quote $.Release.Namespace }}
automountServiceAccountToken: false
{{- with $.Values.image.pullSecret }}
imagePullSecrets: [{name: {{ quote . }}}]
{{- end }}
{{- end }}
---
# A store reads its StatefulSet and namespace: whether its ordinal is still wanted decides how it stops.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: store
  namespace: {{ quote .Release.Namespace }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], resourceNames: [store], verbs: [get]}
  - {apiGroups: [''], resources: [namespaces], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: store
  namespace: {{ quote .Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: store}
subjects:
  - {kind: ServiceAccount, name: store, namespace: {{ quote .Release.Namespace }}}
