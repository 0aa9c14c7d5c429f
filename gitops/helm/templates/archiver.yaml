{{- /* gitops/production/base/archiver.yaml has the reasons for the fields. */}}
{{- if ((.Values.backup).continuous).enabled }}
{{- $backup := .Values.backup }}
{{- $tls := (.Values.tls).enabled }}
{{- $s3 := include "ashlar.s3" . }}
{{- $token := dict "name" "ashlar-auth" "key" "backup-token" "optional" true }}
{{- $env := dict "ASHLAR_TOKEN" (dict "valueFrom" (dict "secretKeyRef" $token)) }}
{{- with $backup.continuous.keep }}{{ $_ := set $env "ASHLAR_ARCHIVE_KEEP" . }}{{ end }}
{{- if $tls }}
{{- $_ := set $env "ASHLAR_STORE_URL" "https://store:8080" }}
{{- $_ := set $env "ASHLAR_CA_FILE" "/etc/ashlar/tls/ca.crt" }}
{{- end }}
{{- range $variable, $value := $backup.env }}{{ $_ := set $env $variable $value }}{{ end }}
{{- $tolerations := $backup.tolerations | default list }}
{{- range list "unreachable" "not-ready" }}
{{- $tolerations = append $tolerations (dict "key" (print "node.kubernetes.io/" .) "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 0) }}
{{- end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: archiver
  namespace: {{ quote .Release.Namespace }}
  annotations:
    argocd.argoproj.io/ignore-healthcheck: "true"
spec:
  replicas: {{ if .Values.stopped }}0{{ else }}1{{ end }}
  revisionHistoryLimit: 2
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {{ include "ashlar.selector" "store-archiver" }}
  template:
    metadata:
      {{- include "ashlar.podMetadata" (list . $backup (include "ashlar.selector" "store-archiver" | fromYaml)) | nindent 6 }}
    spec:
      serviceAccountName: {{ include "ashlar.jobAccount" . }}
      {{- if and .Values.image.pullSecret ($backup.serviceAccount).name (not ($backup.serviceAccount).create) }}
      imagePullSecrets: [{name: {{ quote .Values.image.pullSecret }}}]
      {{- end }}
      automountServiceAccountToken: false
      {{- include "ashlar.pod" (list . (set (deepCopy $backup) "tolerations" $tolerations)) | nindent 6 }}
      containers:
        - name: archiver
          image: {{ include "ashlar.image" (list . "store") }}
          args: [archive]
          env:
            {{- include "ashlar.env" $env | trim | nindent 12 }}
          envFrom: [{secretRef: {name: {{ quote $s3 }}}}]
          ports: [{name: management, containerPort: 9000, protocol: TCP}]
          readinessProbe:
            httpGet: {path: /q/health/ready, port: management}
            periodSeconds: 2
          securityContext: {{ include "ashlar.containerSecurity" . }}
          resources: {{ $backup.resources | default (fromYaml "{requests: {cpu: 50m, memory: 96Mi}, limits: {memory: 256Mi}}") | toJson }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            - {name: s3, mountPath: /etc/ashlar/s3, readOnly: true}
            {{- if $tls }}
            - {name: tls, mountPath: /etc/ashlar/tls, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 32Mi}
        - name: s3
          secret: {secretName: {{ quote $s3 }}, defaultMode: 0440}
        {{- if $tls }}
        - name: tls
          secret: {secretName: ashlar-tls, defaultMode: 0444, items: [{key: ca.crt, path: ca.crt}]}
        {{- end }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: store-archiver
  namespace: {{ quote .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {{ include "ashlar.selector" "store-archiver" }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {ashlar.dev/monitoring: "true"}
      ports: [{port: management, protocol: TCP}]
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 5353, protocol: UDP}]
    - ports: [{protocol: TCP}]
{{- end }}
