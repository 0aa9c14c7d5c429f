{{- /* gitops/base has the same StatefulSets, with the reasons for their fields. */}}
{{- range $name := list "coordinator" "store" }}
{{- $values := get $.Values $name }}
{{- if $.Values.separateNodes }}
{{- $required := "requiredDuringSchedulingIgnoredDuringExecution" }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "ashlar.selector" $name | fromYaml)) }}
{{- $terms := append (get (($values.affinity).podAntiAffinity | default dict) $required | default list) $term }}
{{- $values = mergeOverwrite (deepCopy $values) (dict "affinity" (dict "podAntiAffinity" (dict $required $terms))) }}
{{- end }}
{{- $store := eq $name "store" }}
{{- $etcd := and $store ($.Values.etcd).enabled }}
{{- $automatic := ($.Values.rollout).automatic | default false }}
{{- $logins := $.Values.logins | default dict }}
{{- $labels := dict "app.kubernetes.io/managed-by" "quarkus" "app.kubernetes.io/name" $name "app.kubernetes.io/part-of" "ashlar" }}
{{- $domain := printf "$(ASHLAR_NAMESPACE).svc.%s" ($.Values.clusterDomain | default "cluster.local") }}

{{- $env := dict
  "ASHLAR_ADVERTISE_HOST" (printf "$(ASHLAR_NAME).%s-headless.%s" $name $domain)
  "ASHLAR_COORDINATORS" (printf "srv:_http._tcp.coordinator-headless.%s" $domain)
  "ASHLAR_VERSION" (include "ashlar.image" (list $ $name) | trimAll "\"")
  "ASHLAR_AUTH" (ternary "on" "off" $.Values.auth)
  "ASHLAR_AUTH_TOKENS_FILE" "/etc/ashlar/auth/tokens.json"
  "ASHLAR_AUTH_PEER_TOKEN_FILE" "/etc/ashlar/auth/peer-token" }}
{{- if $store }}
{{- $_ := set $env "ASHLAR_WAL_SEGMENT_BYTES" "16777216" }}
{{- else }}
{{- $_ := set $env "ASHLAR_EXPECT" ($values.replicas | default 3) }}
{{- $_ := set $env "ASHLAR_EXPECT_STORES" (min 3 ($.Values.store.replicas | default 3)) }}
{{- $_ := set $env "ASHLAR_STOP_TIMEOUT_MS" "540000" }}
{{- if ($.Values.backup).enabled }}
{{- $_ := set $env "ASHLAR_AWAIT_RESTORE" "true" }}
{{- end }}
{{- if $automatic }}
{{- $_ := set $env "ASHLAR_AUTOMATIC_ROLLOUT" "true" }}
{{- $_ := set $env "POD_REVISION" (dict "valueFrom" (dict "fieldRef" (dict "fieldPath" "metadata.labels['controller-revision-hash']"))) }}
{{- end }}
{{- end }}

{{- /* Volumes by name; each is mounted at /etc/ashlar/NAME. */}}
{{- $files := dict "auth" "secret: {secretName: ashlar-auth, defaultMode: 0440, items: [{key: tokens.json, path: tokens.json}, {key: peer-token, path: peer-token}]}" }}
{{- if ($.Values.tls).enabled }}
{{- $_ := set $env "ASHLAR_TLS_DIR" "/etc/ashlar/tls" }}
{{- $_ := set $files "tls" "secret: {secretName: ashlar-tls, defaultMode: 0440}" }}
{{- end }}
{{- if $logins.enabled }}
{{- $oidc := $logins.oidc | default dict }}
{{- $_ := set $files "logins" "configMap: {name: access, optional: true}" }}
{{- range $variable, $value := dict
  "ASHLAR_AUTH_ACCESS_FILE" "/etc/ashlar/logins/access"
  "ASHLAR_AUTH_CACHE_DIR" "/tmp/logins"
  "ASHLAR_AUTH_AUDIENCE" $logins.audience
  "ASHLAR_OIDC_ISSUER" $oidc.issuer
  "ASHLAR_OIDC_AUDIENCE" $oidc.audience
  "ASHLAR_OIDC_CA_FILE" (and $oidc.ca "/etc/ashlar/logins/oidc-ca.crt")
  "ASHLAR_OIDC_USER_CLAIM" $oidc.userClaim
  "ASHLAR_OIDC_GROUPS_CLAIM" $oidc.groupsClaim }}
{{- if $value }}{{ $_ := set $env $variable $value }}{{ end }}
{{- end }}
{{- end }}
{{- if and (eq $name "store") (($.Values.backup).continuous).enabled }}
{{- $_ := set $env "ASHLAR_LOG_RESERVE" "true" }}
{{- end }}
{{- if $etcd }}
{{- $_ := set $env "ASHLAR_ETCD_PORT" "2379" }}
{{- $_ := set $env "ASHLAR_KEYSPACES_DIR" "/etc/ashlar/keyspaces" }}
{{- $_ := set $files "keyspaces" "configMap: {name: keyspaces}" }}
{{- $_ := set $env "ASHLAR_RETENTION_DIR" "/etc/ashlar/retention" }}
{{- $_ := set $files "retention" "configMap: {name: keyspace-retention}" }}
{{- with $.Values.etcd.retention }}
{{- $_ := set $env "ASHLAR_KEYSPACE_RETENTION" . }}
{{- end }}
{{- if $.Values.etcd.clientCertificates }}
{{- $_ := set $env "ASHLAR_ETCD_CLIENT_CA_FILE" "/etc/ashlar/etcd-clients/ca.crt" }}
{{- $_ := set $files "etcd-clients" "secret: {secretName: ashlar-etcd-clients, items: [{key: ca.crt, path: ca.crt}]}" }}
{{- end }}
{{- end }}

{{- /* Kubernetes expands $(NAME) only of variables that stand before, so these come first. */}}
{{- $first := dict }}
{{- range $variable, $field := dict "ASHLAR_NAME" "metadata.name" "ASHLAR_NAMESPACE" "metadata.namespace" "ASHLAR_NODE" "spec.nodeName" "ASHLAR_ZONE" "metadata.labels['topology.kubernetes.io/zone']" }}
{{- $_ := set $first $variable (dict "valueFrom" (dict "fieldRef" (dict "fieldPath" $field))) }}
{{- end }}
{{- range $variable, $value := $values.env }}
{{- if not (kindIs "invalid" $value) }}{{ $_ := set (ternary $first $env (hasKey $first $variable)) $variable $value }}{{ end }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ toJson $labels }}
  {{- if and $store $automatic }}
  annotations:
    ashlar.dev/rollout: automatic
    {{- with $.Values.rollout.diskSize }}
    ashlar.dev/disk-size: {{ include "ashlar.text" . | quote }}
    {{- end }}
    {{- range $setting, $default := dict "soak" "60s" "timeout" "10m" "thresholds" "" "retry" 0 "skip" 0 }}
    ashlar.dev/rollout-{{ $setting }}: {{ include "ashlar.text" (get $.Values.rollout $setting | default $default) | quote }}
    {{- end }}
  {{- end }}
spec:
  replicas: {{ if $.Values.stopped }}0{{ else }}{{ $values.replicas | default 3 | int }}{{ end }}
  selector:
    matchLabels: {{ include "ashlar.selector" $name }}
  serviceName: {{ $name }}-headless
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      partition: {{ if and $store $automatic }}1000000{{ else }}{{ $values.partition | int }}{{ end }}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  template:
    metadata:
      {{- include "ashlar.podMetadata" (list $ $values $labels) | nindent 6 }}
    spec:
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: {{ or $store $automatic $logins.enabled ($.Values.backup).enabled | default false }}
      {{- if and $store $automatic $.Values.stopped }}
      schedulingGates: [{name: ashlar.dev/stopped}]
      {{- end }}
      terminationGracePeriodSeconds: 600
      {{- include "ashlar.pod" (list $ $values) | nindent 6 }}
        fsGroupChangePolicy: OnRootMismatch
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ include "ashlar.selector" $name }}
        {{- if $.Values.zoneSpread }}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {{ include "ashlar.selector" $name }}
        {{- end }}
      containers:
        - name: {{ $name }}
          image: {{ include "ashlar.image" (list $ $name) }}
          imagePullPolicy: IfNotPresent
          {{- if $store }}
          terminationMessagePolicy: FallbackToLogsOnError
          {{- end }}
          env:
            {{- include "ashlar.env" $first | trim | nindent 12 }}
            {{- include "ashlar.env" $env | trim | nindent 12 }}
          ports:
            - {name: http, containerPort: 8080, protocol: TCP}
            - {name: management, containerPort: 9000, protocol: TCP}
            - {name: peer, containerPort: 8090, protocol: TCP}
            {{- if $etcd }}
            - {name: etcd, containerPort: 2379, protocol: TCP}
            {{- end }}
          startupProbe:
            httpGet: {path: /q/health/started, port: 9000, scheme: HTTP}
            initialDelaySeconds: 0
            periodSeconds: 1
            timeoutSeconds: 3
            successThreshold: 1
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /q/health/ready, port: 9000, scheme: HTTP}
            initialDelaySeconds: 0
            periodSeconds: {{ ternary 1 2 $store }}
            timeoutSeconds: 3
            successThreshold: 1
            failureThreshold: 2
          livenessProbe:
            httpGet: {path: /q/health/live, port: 9000, scheme: HTTP}
            initialDelaySeconds: 0
            periodSeconds: 10
            timeoutSeconds: 5
            successThreshold: 1
            failureThreshold: 6
          lifecycle:
            preStop: {sleep: {seconds: 3}}
          securityContext: {{ include "ashlar.containerSecurity" . }}
          resources: {{ $values.resources | default (fromYaml "{requests: {cpu: 100m, memory: 384Mi}, limits: {memory: 768Mi}}") | toJson }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
            {{- range $volume, $source := $files }}
            - {name: {{ $volume }}, mountPath: /etc/ashlar/{{ $volume }}, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 128Mi}
        {{- range $volume, $source := $files }}
        - name: {{ $volume }}
          {{ $source }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        {{- include "ashlar.claim" (list $ ($values.storage | default "1Gi")) | nindent 8 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: {{ include "ashlar.selector" $name }}
{{- end }}
