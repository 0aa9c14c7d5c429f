{{- if .Values.makeTokens }}
{{- /* The Secret of components/auth/make-tokens. One that exists stays as it is: tokens are made once. */}}
{{- $there := lookup "v1" "Secret" .Release.Namespace "ashlar-auth" }}
{{- $ours := dig "metadata" "annotations" "meta.helm.sh/release-name" "" $there | eq .Release.Name }}
{{- if or (not $there) $ours }}
apiVersion: v1
kind: Secret
metadata:
  name: ashlar-auth
  namespace: {{ quote .Release.Namespace }}
  annotations:
    helm.sh/resource-policy: keep
{{- if $there }}
data: {{- toYaml $there.data | nindent 2 }}
{{- else }}
{{- $admin := randAlphaNum 43 }}
{{- $backup := randAlphaNum 43 }}
stringData:
  admin-token: {{ $admin }}
  backup-token: {{ $backup }}
  peer-token: {{ randAlphaNum 43 }}
  tokens.json: |
    {"tokens":[
      {"token_sha256":"{{ sha256sum $admin }}","name":"admin","grants":[{"role":"admin"}]},
      {"token_sha256":"{{ sha256sum $backup }}","name":"backup","grants":[{"role":"admin"}]}
    ]}
{{- end }}
{{- end }}
{{- end }}
