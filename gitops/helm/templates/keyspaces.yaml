{{- if (.Values.etcd).enabled }}
# Stores read this again when it changes, so a new keyspace restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: keyspaces
  namespace: {{ quote .Release.Namespace }}
{{- with .Values.etcd.keyspaces }}
data:
  {{- range $name, $limits := . }}
  {{ quote $name }}: "{{ ($limits).quota | default 0 }}{{ with ($limits).rate }} {{ int . }}/s{{ end }}"
  {{- end }}
{{- end }}
{{- $retention := dict }}
{{- range $name, $limits := .Values.etcd.keyspaces }}
{{- /* 0 is a value: it overrides etcd.retention. */}}
{{- if not (kindIs "invalid" ($limits).retention) }}
{{- $_ := set $retention $name (toString $limits.retention) }}
{{- end }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: keyspace-retention
  namespace: {{ quote .Release.Namespace }}
{{- with $retention }}
data: {{ toJson . }}
{{- end }}
{{- range $name, $limits := .Values.etcd.keyspaces }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ quote $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {app.kubernetes.io/part-of: ashlar}
spec:
  selector: {{ include "ashlar.selector" "store" }}
  ports:
    - {name: etcd, port: 2379, targetPort: etcd, protocol: TCP}
{{- end }}
{{- end }}
