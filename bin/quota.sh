# shellcheck shell=bash disable=SC2154,SC2034 # production.sh sources this file, and shares its variables and functions
# Checks the namespace's quotas before a restore. Its Job needs room beside all servers, and otherwise takes a store's.

# Prints `limit QUOTA RESOURCE HARD USED`. A quota with scopes may not count these pods, so it is left out.
quota_limits() {
  # shellcheck disable=SC2016 # the variables of a Go template
  kube -n "$namespace" get resourcequotas -o 'go-template={{range $Q := .items}}{{if not (or .spec.scopes .spec.scopeSelector)}}
{{range $R, $H := .status.hard}}limit {{$Q.metadata.name}} {{$R}} {{$H}} {{index $Q.status.used $R}}
{{end}}{{end}}{{end}}'
}

# Prints `running NAME PODS`, and `wanted NAME replicas=N RESOURCE=AMOUNT...` for each workload of a restore.
restore_demand() {
  local resource amounts=''
  for resource in {requests,limits}.{cpu,memory,ephemeral-storage}; do amounts+=" $resource={.resources.$resource}"; done
  kube_loud -n "$namespace" get statefulsets,deployments \
    -o 'jsonpath={range .items[*]}running {.metadata.name} {.status.replicas}{"\n"}{end}' &&
    select_objects 'StatefulSet|Deployment|Job' 'store|coordinator|archiver|restore' < "$scratch/restoring" |
    kube_loud patch --local -f - --type merge -p '{}' \
      -o "jsonpath=wanted {.metadata.name} replicas={.spec.replicas}{range .spec.template.spec.containers[*]}$amounts{end}{\"\\n\"}"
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
    $1 == "running" { running[$2] = $3 }
    $1 == "wanted" {
      pods = ($3 == "replicas=" ? 1 : substr($3, 10)) - running[$2]
      need["pods"] += pods
      for (i = 4; i <= NF; i++) { split($i, pair, "="); need[pair[1]] += pods * amount(pair[2]) }
    }
    $1 == "limit" {
      resource = $3 == "count/pods" ? "pods" : $3 ~ /^(cpu|memory|ephemeral-storage)$/ ? "requests." $3 : $3
      total = amount($5) + need[resource]
      if (need[resource] <= 0 || total <= amount($4) + 0.0001) next
      if (resource ~ /memory|storage/) total = int((total + 1048575) / 1048576) "Mi"
      printf "%sthe quota %s has %s=%s, and the restore needs %s", separator, $2, $3, $4, total
      separator = "; "
    }'
}

refuse_tight_quota() { # CONSEQUENCE, for the message
  local limits shortfall until=$((SECONDS + (wait_s < 5 ? wait_s : 5))) # a quota's usage lags behind a pod's end
  while true; do
    limits=$(quota_limits) || { say "warning: cannot read the quotas of $namespace, so their room is unchecked"; return; }
    [[ $limits == *limit* ]] || return 0
    render_restore
    shortfall=$({ restore_demand && echo "$limits"; } | quota_shortfall) || die "cannot check the quotas. $1"
    [ -n "$shortfall" ] || return 0
    [ $SECONDS -lt $until ] || die "$shortfall. $1. Raise the quota, then: $again"
    sleep 1
  done
}
