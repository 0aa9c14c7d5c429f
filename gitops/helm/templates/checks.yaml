{{- /* Combinations of values that values.schema.json cannot refuse with a clear message. */}}
{{- $etcd := .Values.etcd | default dict }}
{{- $tls := .Values.tls | default dict }}
{{- if and (or $etcd.keyspaces $etcd.retention $etcd.clientCertificates) (not $etcd.enabled) }}
{{- fail "etcd.keyspaces, etcd.retention and etcd.clientCertificates need etcd.enabled=true" }}
{{- end }}
{{- if and (or $etcd.clientCertificates ($tls.certManager).enabled) (not $tls.enabled) }}
{{- fail "etcd.clientCertificates and tls.certManager.enabled need tls.enabled=true" }}
{{- end }}
{{- if and (or (.Values.restore).enabled ((.Values.backup).s3).enabled) (not (.Values.backup).enabled) }}
{{- fail "restore.enabled and backup.s3.enabled need backup.enabled=true" }}
{{- end }}
{{- if and ((.Values.backup).continuous).enabled (not ((.Values.backup).s3).enabled) }}
{{- fail "backup.continuous.enabled needs backup.s3.enabled=true" }}
{{- end }}
{{- range $variable, $value := dict "ASHLAR_ETCD_PORT" "etcd.enabled" "ASHLAR_TLS_DIR" "tls.enabled" }}
{{- if hasKey ($.Values.store.env | default dict) $variable }}
{{- fail (printf "store.env.%s would lack its port or volume: set %s=true instead" $variable $value) }}
{{- end }}
{{- end }}
{{- if and (.Values.rollout).automatic (int .Values.store.partition) }}
{{- fail "with rollout.automatic=true the coordinator sets the partition: set store.partition=0" }}
{{- end }}
{{- if and (.Values.rollout).diskSize (not (.Values.rollout).automatic) }}
{{- fail "rollout.diskSize needs rollout.automatic=true" }}
{{- end }}
{{- $logins := .Values.logins | default dict }}
{{- $oidc := $logins.oidc | default dict }}
{{- if and (or $logins.access $logins.audience $oidc.issuer) (not $logins.enabled) }}
{{- fail "logins.access, logins.audience and logins.oidc need logins.enabled=true" }}
{{- end }}
{{- if and $logins.enabled (not .Values.auth) }}
{{- fail "logins.enabled needs auth=true" }}
{{- end }}
{{- if and (compact (values $oidc)) (not (and $oidc.issuer $oidc.audience)) }}
{{- fail "logins.oidc needs both issuer and audience" }}
{{- end }}
{{- if and $oidc.ca (or (not (contains "BEGIN CERTIFICATE" $oidc.ca)) (contains "PRIVATE KEY" $oidc.ca)) }}
{{- fail "logins.oidc.ca takes the text of PEM certificates, without a key: use --set-file logins.oidc.ca=FILE" }}
{{- end }}
