{{- /*
`helm upgrade --reuse-values` brings none of the defaults that values.yaml has gained since the installed release. So the
templates read nested values as (.Values.etcd).enabled, and repeat the defaults of the services.
*/}}

{{- /* A scalar as text. Helm reads the numbers of a values file as floats, which `quote` would print as 1.2e+06. */}}
{{- define "ashlar.text" }}{{ if kindIs "string" . }}{{ . }}{{ else }}{{ toJson . }}{{ end }}{{ end }}

{{- /* A map of scalars, as a map of strings on one line. */}}
{{- define "ashlar.strings" }}
{{- $strings := dict }}
{{- range $key, $value := . }}
{{- if not (kindIs "invalid" $value) }}{{ $_ := set $strings $key (include "ashlar.text" $value) }}{{ end }}
{{- end }}
{{- toJson $strings }}
{{- end }}

{{- /* The labels that select the pods of the service with this name. */}}
{{- define "ashlar.selector" }}{app.kubernetes.io/name: {{ . }}, app.kubernetes.io/part-of: ashlar}{{ end }}

{{- /* The image of a service. Takes (list $ NAME). */}}
{{- define "ashlar.image" }}
{{- $root := first . }}
{{- $image := $root.Values.image }}
{{- $tag := (get $root.Values (last .)).tag | default $image.tag | default $root.Chart.AppVersion }}
{{- if and (kindIs "float64" $tag) (eq $tag (floor $tag)) }}
{{- $tag = int64 $tag }}
{{- else if kindIs "float64" $tag }}
{{- fail (printf "the image tag %v is a number, and YAML reads 1.10 as 1.1: write it in quotes" $tag) }}
{{- end }}
{{- printf "%s/%s%s:%v" $image.registry ($image.prefix | default "") (last .) $tag | quote }}
{{- end }}

{{- /* The name of the bucket's Secret; empty without a bucket. */}}
{{- define "ashlar.s3" }}{{ with (.Values.backup).s3Secret }}{{ if ne . "none" }}{{ . }}{{ end }}{{ end }}{{ end }}

{{- /* The entries of a container's `env`, from a map. */}}
{{- define "ashlar.env" }}
{{- range $name, $value := . }}
{{- if kindIs "map" $value }}
- {name: {{ quote $name }}, valueFrom: {{ toJson $value.valueFrom }}}
{{- else if not (kindIs "invalid" $value) }}
- {name: {{ quote $name }}, value: {{ include "ashlar.text" $value | quote }}}
{{- end }}
{{- end }}
{{- end }}

{{- /* The metadata of a pod. Takes (list $ VALUES OWN-LABELS). */}}
{{- define "ashlar.podMetadata" }}
{{- $all := (first .).Values.pods | default dict }}
{{- $values := index . 1 -}}
labels: {{ include "ashlar.overridden" (list $all.labels $values.podLabels (last .)) }}
{{- if or $all.annotations $values.podAnnotations }}
annotations: {{ include "ashlar.overridden" (list $all.annotations $values.podAnnotations) }}
{{- end }}
{{- end }}

{{- /* A list of maps as one map of strings, in which later ones win. Unlike `merge`, also with false or an empty value. */}}
{{- define "ashlar.overridden" }}
{{- $result := dict }}
{{- range . }}{{ range $key, $value := . }}{{ $_ := set $result $key $value }}{{ end }}{{ end }}
{{- include "ashlar.strings" $result }}
{{- end }}

{{- /* The fields that the pods of services and Jobs share. Takes (list $ VALUES). Ends within securityContext. */}}
{{- define "ashlar.pod" }}
{{- $all := (first .).Values.pods | default dict }}
{{- $values := last . -}}
enableServiceLinks: false
{{- if or $all.nodeSelector $values.nodeSelector }}
nodeSelector: {{ include "ashlar.overridden" (list $all.nodeSelector $values.nodeSelector) }}
{{- end }}
{{- with concat ($all.tolerations | default list) ($values.tolerations | default list) }}
tolerations: {{ toJson . }}
{{- end }}
{{- with $values.affinity }}
affinity: {{ toJson . }}
{{- end }}
{{- with $values.priorityClassName | default $all.priorityClassName }}
priorityClassName: {{ toJson . }}
{{- end }}
securityContext:
  runAsNonRoot: true
  seccompProfile: {type: RuntimeDefault}
  {{- if not (first .).Values.openshift }}
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  {{- end }}
{{- end }}

{{- define "ashlar.containerSecurity" -}}
{allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
{{- end }}

{{- /* The spec of a claim. Takes (list $ SIZE). */}}
{{- define "ashlar.claim" -}}
accessModes: [ReadWriteOnce]
volumeMode: Filesystem
resources: {requests: {storage: {{ include "ashlar.text" (last .) | quote }}}}
{{- with (first .).Values.storageClass }}
storageClassName: {{ quote . }}
{{- end }}
{{- end }}

{{- /* The egress rule for DNS. On OpenShift its pods listen on 5353. */}}
{{- define "ashlar.dns" -}}
ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}, {port: 5353, protocol: UDP}, {port: 5353, protocol: TCP}]
{{- end }}
