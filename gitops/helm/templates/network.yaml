{{- /* The Services and the NetworkPolicy of each service. gitops/base has the reasons for their fields. */}}
{{- range $name := list "coordinator" "store" }}
{{- $service := (get $.Values $name).service | default dict }}
{{- $etcd := and (eq $name "store") ($.Values.etcd).enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {app.kubernetes.io/managed-by: quarkus, app.kubernetes.io/name: {{ $name }}, app.kubernetes.io/part-of: ashlar}
  {{- with $service.annotations }}
  annotations: {{ include "ashlar.strings" . }}
  {{- end }}
spec:
  type: {{ $service.type | default "ClusterIP" }}
  selector: {{ include "ashlar.selector" $name }}
  ports:
    - {name: http, port: 8080, targetPort: 8080, protocol: TCP}
    {{- if $etcd }}
    - {name: etcd, port: 2379, targetPort: etcd, protocol: TCP}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-headless
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ include "ashlar.selector" $name }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "ashlar.selector" $name }}
  ports:
    - {name: http, port: 8080, targetPort: http, protocol: TCP}
    - {name: peer, port: 8090, targetPort: peer, protocol: TCP}
    {{- if $etcd }}
    - {name: etcd, port: 2379, targetPort: etcd, protocol: TCP}
    {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
spec:
  podSelector:
    matchLabels: {{ include "ashlar.selector" $name }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - {port: http, protocol: TCP}
        {{- if $etcd }}
        - {port: etcd, protocol: TCP}
        {{- end }}
    - from:
        - podSelector:
            matchLabels: {{ include "ashlar.selector" $name }}
      ports: [{port: peer, protocol: TCP}]
    - from:
        - namespaceSelector:
            matchLabels: {ashlar.dev/monitoring: "true"}
      ports: [{port: management, protocol: TCP}]
  egress:
    - {{ include "ashlar.dns" . }}
    - to:
        - podSelector:
            matchLabels: {app.kubernetes.io/part-of: ashlar}
      ports: [{port: 8080, protocol: TCP}, {port: 8090, protocol: TCP}]
    {{- if or (eq $name "store") ($.Values.logins).enabled }}
    # the API server
    - ports:
        {{- range list 443 ($.Values.apiServerPort | default 6443) 8443 16443 }}
        - {port: {{ int . }}, protocol: TCP}
        {{- end }}
    {{- end }}
{{- end }}
