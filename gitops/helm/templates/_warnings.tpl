{{- /* Mistakes in values that release 0.1.0 has accepted. An upgrade must not fail on them. */}}
{{- define "ashlar.warnings" }}
{{- $service := list "replicas" "storage" "tag" "partition" "env" "resources" "nodeSelector" "tolerations" "affinity"
  "priorityClassName" "podAnnotations" "podLabels" "service" }}
{{- $known := dict "store." $service "coordinator." $service "image." (list "registry" "prefix" "tag" "pullSecret")
  "" (list "global" "enabled" "image" "auth" "makeTokens" "logins" "store" "coordinator" "etcd" "tls" "backup" "restore"
    "pods" "rollout" "monitoring" "stopped" "zoneSpread" "separateNodes" "storageClass"
    "clusterDomain" "apiServerPort" "openshift") }}
{{- range $path, $names := $known }}
{{- range $name, $_ := ternary $.Values (get $.Values (trimSuffix "." $path)) (empty $path) }}
{{- if not (has $name $names) }}

WARNING: the chart has no value {{ $path }}{{ $name }}, and ignores it.
{{- end }}
{{- end }}
{{- end }}
{{- range $name := list "store" "coordinator" }}
{{- if eq (toString (get $.Values $name).replicas) "0" }}

WARNING: {{ $name }}.replicas=0 means the default, 3. To stop the cluster, set stopped=true.
{{- end }}
{{- end }}
{{- if eq (mod (.Values.coordinator.replicas | default 3 | int) 2) 0 }}

WARNING: an even number of coordinators survives no more failures than one fewer. Prefer 1, 3 or 5.
{{- end }}
{{- $claim := (.Values.rollout).diskSize | default .Values.store.storage | default "1Gi" }}
{{- range $name, $limits := (.Values.etcd).keyspaces }}
{{- $quota := include "ashlar.bytes" (($limits).quota | default 0) | float64 }}
{{- $archives := and $.Values.backup.enabled ($.Values.backup.continuous).enabled | not | not }}
{{- if and $quota (gt (addf $quota $quota (include "ashlar.bytes" (ternary "1Gi" "512Mi" $archives))) (include "ashlar.bytes" $claim | float64)) }}

WARNING: a store's claim of {{ $claim }} fills up before the quota of {{ $name }} ({{ $limits.quota }}) does, and then
refuses the writes of all keyspaces. A store needs twice its data and {{ ternary "one" "half a" $archives }} GiB: docs/operations/install.md#disks
{{- end }}
{{- end }}
{{- end }}

{{- /* The bytes of a size such as 2GiB, 1.5Gi or 20G. */}}
{{- define "ashlar.bytes" }}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) }}
{{- $bytes := trimSuffix $unit (toString .) | float64 }}
{{- range until (get (dict "K" 1 "M" 2 "G" 3 "T" 4 "P" 5) (trunc 1 $unit | upper) | int) }}
{{- $bytes = mulf $bytes (ternary 1024 1000 (contains "i" $unit)) }}
{{- end }}
{{- $bytes }}
{{- end }}
