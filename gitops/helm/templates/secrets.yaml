{{- /*
A Job creates the missing Secrets, and the pods wait for them. So no revision of the release has a secret that a
rollback could bring back. It is no hook, since under Argo CD a hook with a wrong image blocks the commit that fixes it.
*/}}
{{- define "ashlar.secretsPod" -}}
metadata:
  {{- include "ashlar.podMetadata" (list . dict (dict "app.kubernetes.io/name" "store-secrets")) | nindent 2 }}
spec:
  restartPolicy: Never
  serviceAccountName: secrets
  automountServiceAccountToken: true
  {{- with .Values.image.pullSecret }}
  imagePullSecrets: [{name: {{ quote . }}}]
  {{- end }}
  {{- include "ashlar.pod" (list . (pick .Values.store "nodeSelector" "tolerations" "priorityClassName")) | nindent 2 }}
  containers:
    - name: secrets
      image: {{ include "ashlar.image" (list . "store") }}
      args:
        - secrets
        {{- if and (.Values.tls).enabled (not (.Values.tls.certManager).enabled) }}
        - --tls
        - {{ .Values.clusterDomain | default "cluster.local" | quote }}
        {{- end }}
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext: {{ include "ashlar.containerSecurity" . }}
      resources: {requests: {cpu: 50m, memory: 96Mi}, limits: {memory: 256Mi}}
      volumeMounts: [{name: tmp, mountPath: /tmp}]
  volumes: [{name: tmp, emptyDir: {sizeLimit: 32Mi}}]
{{- end }}

{{- if .Values.createSecrets }}
{{- $pod := include "ashlar.secretsPod" . }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: secrets
  namespace: {{ quote .Release.Namespace }}
automountServiceAccountToken: false
---
# It can change and delete no Secret. Kubernetes cannot restrict `create` to names.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: secrets
  namespace: {{ quote .Release.Namespace }}
rules:
  - {apiGroups: [''], resources: [secrets], resourceNames: [ashlar-auth, ashlar-tls, ashlar-authority], verbs: [get]}
  - {apiGroups: [''], resources: [secrets], verbs: [create]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: secrets
  namespace: {{ quote .Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: secrets}
subjects:
  - {kind: ServiceAccount, name: secrets, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: secrets
  namespace: {{ quote .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: store-secrets}
  policyTypes: [Ingress, Egress]
  egress:
    - {{ include "ashlar.dns" . }}
    # the API server
    - ports:
        {{- range list 443 (.Values.apiServerPort | default 6443) 8443 16443 }}
        - {port: {{ int . }}, protocol: TCP}
        {{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* The pod of a Job cannot change, so another pod needs another Job. */}}
  name: secrets-{{ sha256sum $pod | trunc 8 }}
  namespace: {{ quote .Release.Namespace }}
  labels: {app.kubernetes.io/name: store-secrets}
spec:
  backoffLimit: 6
  template:
    {{- $pod | nindent 4 }}
{{- end }}
