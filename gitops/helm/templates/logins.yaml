{{- if (.Values.logins).enabled }}
{{- $oidc := .Values.logins.oidc | default dict }}
# Pods reread these files, so a change restarts none.
apiVersion: v1
kind: ConfigMap
metadata:
  name: access
  namespace: {{ quote .Release.Namespace }}
data:
  access: {{ .Values.logins.access | default "" | toJson }}
  {{- with $oidc.ca }}
  oidc-ca.crt: {{ toJson . }}
  {{- end }}
{{- with $oidc.issuer }}
{{- $port := regexFind ":[0-9]+$" (urlParse .).host | trimPrefix ":" }}
---
# The OIDC provider, at any address.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: logins
  namespace: {{ quote $.Release.Namespace }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/part-of: ashlar}
    matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [coordinator, store]}]
  policyTypes: [Egress]
  egress:
    - ports: [{port: {{ $oidc.port | default $port | default 443 | int }}, protocol: TCP}]
{{- end }}
{{- end }}
