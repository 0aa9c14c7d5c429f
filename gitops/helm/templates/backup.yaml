{{- /* The pod of the Job `backup` or `restore`. Takes (list $ NAME). gitops/components has the reasons for the fields. */}}
{{- define "ashlar.jobPod" }}
{{- $root := first . }}
{{- $name := last . }}
{{- $backup := $root.Values.backup }}
{{- $restore := ternary ($root.Values.restore | default dict) dict (eq $name "restore") }}
{{- $tls := ($root.Values.tls).enabled }}
{{- $s3 := include "ashlar.s3" $root }}
{{- $token := dict "name" "ashlar-auth" "key" "backup-token" }}
{{- $env := dict "ASHLAR_TOKEN" (dict "valueFrom" (dict "secretKeyRef" $token)) }}
{{- if $restore }}
{{- $_ := set $token "optional" true }}
{{- $_ := set $env "ASHLAR_WAIT_S" "300" }}
{{- $_ := set $env "ASHLAR_SORT_DIR" "/tmp" }}
{{- else }}
{{- $_ := set $env "ASHLAR_KEEP" ($backup.keep | default 7) }}
{{- if $backup.checkpoint }}{{ $_ := set $env "ASHLAR_CHECKPOINT" "true" }}{{ end }}
{{- end }}
{{- $small := fromYaml "{requests: {cpu: 50m, memory: 96Mi}, limits: {memory: 256Mi}}" }}
{{- $resources := $backup.resources | default $small }}
{{- if and $restore (deepEqual $resources $small) }}
{{- $resources = dict "requests" $small.requests "limits" (dict "memory" "768Mi") }}
{{- end }}
{{- if $tls }}
{{- $_ := set $env "ASHLAR_STORE_URL" "https://store:8080" }}
{{- $_ := set $env "ASHLAR_CA_FILE" "/etc/ashlar/tls/ca.crt" }}
{{- end }}
{{- range $variable, $value := $backup.env }}{{ $_ := set $env $variable $value }}{{ end -}}
metadata:
  {{- include "ashlar.podMetadata" (list $root $backup (dict "app.kubernetes.io/name" "store-backup")) | nindent 2 }}
spec:
  restartPolicy: Never
  serviceAccountName: {{ include "ashlar.jobAccount" $root }}
  {{- if and $root.Values.image.pullSecret ($backup.serviceAccount).name (not ($backup.serviceAccount).create) }}
  imagePullSecrets: [{name: {{ quote $root.Values.image.pullSecret }}}]
  {{- end }}
  automountServiceAccountToken: false
  {{- include "ashlar.pod" (list $root $backup) | nindent 2 }}
  containers:
    - name: {{ $name }}
      image: {{ include "ashlar.image" (list $root "store") }}
      args: [{{ $name }}, {{ list "/backup" $restore.file | compact | join "/" | quote }}{{ if and $restore $root.Values.stopped }}, --verify{{ end }}]
      env:
        {{- include "ashlar.env" $env | trim | nindent 8 }}
      {{- with $s3 }}
      envFrom: [{secretRef: {name: {{ quote . }}}}]
      {{- end }}
      securityContext: {{ include "ashlar.containerSecurity" . }}
      resources: {{ $restore.resources | default $resources | toJson }}
      volumeMounts:
        - name: backup
          mountPath: /backup
          {{- if $restore }}
          readOnly: {{ not $s3 }}
          {{- end }}
        - {name: tmp, mountPath: /tmp}
        {{- if $tls }}
        - {name: tls, mountPath: /etc/ashlar/tls, readOnly: true}
        {{- end }}
        {{- if $s3 }}
        - {name: s3, mountPath: /etc/ashlar/s3, readOnly: true}
        {{- end }}
  volumes:
    - name: backup
      persistentVolumeClaim: {claimName: {{ $restore.claim | default "backup" | quote }}}
    - name: tmp
      emptyDir: {{ if $restore }}{}{{ else }}{sizeLimit: 32Mi}{{ end }}
    {{- if $tls }}
    - name: tls
      secret: {secretName: ashlar-tls, defaultMode: 0444, items: [{key: ca.crt, path: ca.crt}]}
    {{- end }}
    {{- with $s3 }}
    - name: s3
      secret: {secretName: {{ quote . }}, defaultMode: 0440}
    {{- end }}
{{- end }}

{{- define "ashlar.jobAccount" }}
{{- $account := .Values.backup.serviceAccount | default dict }}
{{- $account.name | default ($account.create | default false | ternary "backup" "store") | quote }}
{{- end }}

{{- if (.Values.backup).enabled }}
{{- $account := .Values.backup.serviceAccount | default dict }}
{{- if $account.create }}
{{- if has $account.name (list "store" "coordinator") }}
{{- fail "backup.serviceAccount.name is the account of a service: choose another name" }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "ashlar.jobAccount" . }}
  namespace: {{ quote .Release.Namespace }}
  {{- with $account.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
automountServiceAccountToken: false
{{- with .Values.image.pullSecret }}
imagePullSecrets: [{name: {{ quote . }}}]
{{- end }}
---
{{- else if $account.annotations }}
{{- fail "backup.serviceAccount.annotations needs backup.serviceAccount.create=true" }}
{{- end }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backup
  namespace: {{ quote .Release.Namespace }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    argocd.argoproj.io/ignore-healthcheck: "true"
spec:
  {{- include "ashlar.claim" (list . (.Values.backup.storage | default "5Gi")) | nindent 2 }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: store-backup
  namespace: {{ quote .Release.Namespace }}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: store-backup}
  policyTypes: [Ingress, Egress]
  egress:
    - {{ include "ashlar.dns" . }}
    - to:
        - podSelector:
            matchLabels: {{ include "ashlar.selector" "store" }}
      ports: [{port: 8080, protocol: TCP}]
    {{- if include "ashlar.s3" . }}
    - ports: [{protocol: TCP}]
    {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: init
  namespace: {{ quote .Release.Namespace }}
rules:
  - {apiGroups: [batch], resources: [cronjobs], resourceNames: [backup], verbs: [get]}
  - {apiGroups: [batch], resources: [jobs], resourceNames: [init], verbs: [get, create, patch]}
  - {apiGroups: [batch], resources: [jobs], resourceNames: [restore], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: init
  namespace: {{ quote .Release.Namespace }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: init}
subjects:
  - {kind: ServiceAccount, name: coordinator, namespace: {{ quote .Release.Namespace }}}
{{- if not (.Values.rollout).automatic }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: init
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
{{- end }}
{{- if not .Values.stopped }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
  namespace: {{ quote .Release.Namespace }}
  annotations:
    argocd.argoproj.io/ignore-healthcheck: "true"
    {{- if not (.Values.restore).enabled }}
    ashlar.dev/init: wanted
    {{- end }}
    ashlar.dev/wipe: {{ .Values.wipe | default "" | quote }}
spec:
  schedule: {{ .Values.backup.schedule | default "30 2 * * *" | quote }}
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 21600
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes: {containerName: backup, operator: In, values: [4]}
          - action: Ignore
            onPodConditions: [{type: DisruptionTarget, status: 'True'}]
      template:
        {{- include "ashlar.jobPod" (list . "backup") | nindent 8 }}
{{- end }}
{{- if (.Values.restore).enabled }}
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- /* Helm cannot replace a Job, so the one that only verifies has its own name. */}}
  name: {{ if .Values.stopped }}verify-backup{{ else }}restore{{ end }}
  namespace: {{ quote .Release.Namespace }}
  annotations:
    argocd.argoproj.io/sync-options: Replace=true,Force=true
spec:
  backoffLimit: 6
  activeDeadlineSeconds: 43200
  podFailurePolicy:
    rules:
      - action: FailJob
        onExitCodes: {containerName: restore, operator: In, values: [2, 3]}
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: 'True'}]
  template:
    {{- include "ashlar.jobPod" (list . "restore") | nindent 4 }}
{{- end }}
{{- end }}
