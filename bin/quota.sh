# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# Checks the namespace's quotas before a restore. Its Job needs room beside all servers, and otherwise takes a store's.

# Prints `limit QUOTA RESOURCE HARD`. A quota with scopes may not count these pods, so it is left out.
quota_limits() {
  # shellcheck disable=SC2016 # the variables of a Go template
  kube -n "$namespace" get resourcequotas -o 'go-template={{range $Q := .items}}{{if not (or .spec.scopes .spec.scopeSelector)}}
{{range $R, $H := .status.hard}}limit {{$Q.metadata.name}} {{$R}} {{$H}}
{{end}}{{end}}{{end}}'
}

# A JSONPath for the resources of a pod's containers and sidecars, as `RESOURCE AMOUNT... RESOURCE AMOUNT...`.
resources_path() { # PATH of the pod's spec
  local resource
  for resource in {requests,limits}.{cpu,memory,ephemeral-storage}; do
    printf ' %s' "$resource" "{$1.containers[*].resources.$resource}" \
      "{$1.initContainers[?(@.restartPolicy==\"Always\")].resources.$resource}"
  done
  printf %s '{"\n"}'
}

# Prints `pod NAME RESOURCES` for each pod, and `wanted NAME replicas=N RESOURCES` for each workload of a restore. A
# quota's own figure of its usage would still include pods that have just ended.
restore_demand() {
  kube_loud -n "$namespace" get pods --field-selector 'status.phase!=Succeeded,status.phase!=Failed' \
    -o "jsonpath={range .items[*]}pod {.metadata.name}$(resources_path .spec){end}" &&
    select_objects 'StatefulSet|Deployment|Job' 'store|coordinator|archiver|restore' < "$scratch/restoring" |
    fields_of "wanted {.metadata.name} replicas={.spec.replicas}$(resources_path .spec.template.spec)"
}

# Reads the lines of both functions, the limits last, and names each limit that the missing pods would exceed.
quota_shortfall() {
  LC_ALL=C awk '
    function amount(text, unit) {
      unit = text; sub(/^[0-9.]+/, "", unit)
      if (unit == "m") return text / 1000
      if (unit !~ /^[kKMGTPE]i?$/) return text + 0
      return text * (unit ~ /i/ ? 1024 : 1000) ^ index("KMGTPE", toupper(substr(unit, 1, 1)))
    }
    function add(sums, pods, i, resource) {
      sums["pods"] += pods
      for (i = 3; i <= NF; i++) if ($i ~ /^[a-z]/) resource = $i; else sums[resource] += pods * amount($i)
    }
    BEGIN { used["pods"] = need["pods"] = 0 }
    $1 == "pod" { add(used, 1) }
    $1 == "pod" && $2 ~ /^((store|coordinator)-[0-9]+$|archiver-|restore-)/ { split($2, words, "-"); running[words[1]]++ }
    $1 == "wanted" { add(need, ($3 == "replicas=" ? 1 : substr($3, 10)) - running[$2]) }
    $1 == "limit" {
      resource = $3 == "count/pods" ? "pods" : $3 ~ /^(cpu|memory|ephemeral-storage)$/ ? "requests." $3 : $3
      total = used[resource] + need[resource]
      if (need[resource] <= 0 || total <= amount($4) + 0.0001) next
      if (resource ~ /memory|storage/) total = int((total + 1048575) / 1048576) "Mi"
      printf "%sthe quota %s has %s=%s, and the restore needs %s", separator, $2, $3, $4, total
      separator = "; "
    }'
}

refuse_tight_quota() { # CONSEQUENCE, for the message
  local limits shortfall
  limits=$(quota_limits) || { say "warning: cannot read the quotas of $namespace, so their room is unchecked"; return; }
  [[ $limits == *limit* ]] || return 0
  render_restore
  shortfall=$({ restore_demand && echo "$limits"; } | quota_shortfall) || die "cannot check the quotas. $1"
  [ -z "$shortfall" ] || die "$shortfall. $1. Raise the quota, then: $again"
}
