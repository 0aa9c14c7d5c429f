{{- /* Combinations of values that values.schema.json cannot refuse with a clear message. */}}
{{- $backup := .Values.backup | default dict }}
{{- if or (not $backup.s3Secret) (hasKey $backup "s3") (hasKey .Values "makeTokens") }}
{{- fail `choose where the backups go. Nothing was changed.

  backup.s3Secret=NAME   copies them to the bucket that this Secret names (docs/operations/backup.md)
  backup.s3Secret=none   keeps them only in a claim, where they are lost with the namespace

It replaces backup.s3, and createSecrets replaces makeTokens: remove those two, and do not use --reuse-values.
A release of 0.7.0 or earlier keeps its behaviour and its disk size with these values. Add those that yours do not set:

  store: {storage: 1Gi}
  tls: {enabled: false}
  backup: {enabled: false}
  etcd: {enabled: false}
  rollout: {automatic: false}
  separateNodes: false` }}
{{- end }}
{{- $etcd := .Values.etcd | default dict }}
{{- $tls := .Values.tls | default dict }}
{{- if and (or $etcd.keyspaces $etcd.retention $etcd.clientCertificates) (not $etcd.enabled) }}
{{- fail "etcd.keyspaces, etcd.retention and etcd.clientCertificates need etcd.enabled=true" }}
{{- end }}
{{- range $name, $limits := $etcd.keyspaces }}
{{- $missing := list }}
{{- if kindIs "invalid" ($limits).quota }}
{{- $missing = append $missing "a quota" }}
{{- end }}
{{- if and (kindIs "invalid" ($limits).retention) (eq (toString ($etcd.retention | default 0)) "0") }}
{{- $missing = append $missing "a retention" }}
{{- end }}
{{- with $missing }}
{{- fail (printf "etcd.keyspaces.%s needs %s, or it can fill the disks of all teams. Nothing was changed. Write for example {quota: 128MiB, retention: 1h}; 0 means no limit, which a keyspace without that value has had" $name (join " and " .)) }}
{{- end }}
{{- end }}
{{- if and (or $etcd.clientCertificates ($tls.certManager).enabled) (not $tls.enabled) }}
{{- fail "etcd.clientCertificates and tls.certManager.enabled need tls.enabled=true" }}
{{- end }}
{{- if and (or (.Values.restore).enabled (include "ashlar.s3" .)) (not $backup.enabled) }}
{{- fail "restore.enabled and a bucket in backup.s3Secret need backup.enabled=true" }}
{{- end }}
{{- if and ($backup.continuous).enabled (not (include "ashlar.s3" .)) }}
{{- fail "backup.continuous.enabled needs a bucket in backup.s3Secret" }}
{{- end }}
{{- range $variable, $value := dict "ASHLAR_ETCD_PORT" "etcd.enabled" "ASHLAR_TLS_DIR" "tls.enabled" }}
{{- if hasKey ($.Values.store.env | default dict) $variable }}
{{- fail (printf "store.env.%s would lack its port or volume: set %s=true instead" $variable $value) }}
{{- end }}
{{- end }}
{{- if and (.Values.rollout).automatic (int .Values.store.partition) }}
{{- fail "with rollout.automatic=true the coordinator sets the partition: set store.partition=0, or rollout.automatic=false" }}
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
{{- if and .Values.wipe (.Values.restore).enabled }}
{{- fail "wipe and restore.enabled exclude each other: the restored cluster would start empty after another loss. Remove wipe" }}
{{- end }}
{{- /* Only `helm install` and `helm upgrade` see the running stores. Either change would leave the release half applied. */}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace "store" }}
{{- $hasTls := contains "ASHLAR_TLS_DIR" (toJson .spec.template.spec.containers) }}
{{- if and (ne $hasTls ($tls.enabled | default false)) .status.replicas (not $.Values.stopped) }}
{{- fail (printf "the stores run with tls.enabled=%t, and a change needs a stop. Nothing was changed. Keep that value, or first set stopped=true and wait until the pods are gone" $hasTls) }}
{{- end }}
{{- $size := (first .spec.volumeClaimTemplates).spec.resources.requests.storage }}
{{- if and (eq (toString $.Values.store.storage) "4Gi") (ne $size "4Gi") }}
{{- fail (printf "the stores' claim template has %s, and Kubernetes cannot change it. Nothing was changed. Set store.storage=%s; rollout.diskSize grows the claims" $size $size) }}
{{- end }}
{{- end }}
