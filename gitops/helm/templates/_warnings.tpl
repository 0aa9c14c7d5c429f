{{- /* Mistakes in values that release 0.1.0 has accepted. An upgrade must not fail on them. */}}
{{- define "ashlar.warnings" }}
{{- $service := list "replicas" "storage" "tag" "partition" "env" "resources" "nodeSelector" "tolerations" "affinity"
  "priorityClassName" "podAnnotations" "podLabels" "service" }}
{{- $known := dict "store." $service "coordinator." $service "image." (list "registry" "prefix" "tag" "pullSecret")
  "" (list "global" "enabled" "image" "auth" "makeTokens" "store" "coordinator" "etcd" "tls" "backup" "restore"
    "monitoring" "stopped" "zoneSpread" "storageClass" "clusterDomain" "apiServerPort" "openshift") }}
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
{{- end }}
