# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Argo CD is not green with a tag that does not exist, an expired certificate, two of three nodes off, or a stopped cluster.
# A backup that began under that tag blocks no later one.
in_production || return 0
on_test_cluster || return 0

# The verdict and the message that Argo CD itself has for a StatefulSet.
verdict_is() { # SERVICE PATTERN of `HEALTH: MESSAGE`
  local text
  text=$(ka get applications.argoproj.io "$namespace" -o \
    'jsonpath={range .status.resources[?(@.kind=="StatefulSet")]}{.name} {.health.status}: {.health.message}{"\n"}{end}' |
    sed -n "s/^$1 //p")
  echo "$text"
  [[ $text =~ $2 ]]
}
argocd_says() { # HEALTH SERVICE PATTERN: within a minute
  local began
  began=$(now_ms)
  eventually 60 "Argo CD shows $1 for $3" verdict_is "$2" "^$1: .*$3"
  seen "after $(ms_since "$began"): $(verdict_is "$2" .)"
  eventually 10 "the Application is $1" health_is "$1"
}

# The kubelet reads a Secret again at once when its pod changes.
reload_secrets() { kn annotate pods -l app.kubernetes.io/part-of=ashlar --overwrite "drill=$(now_ms)" > /dev/null; }

# Gives the cluster a certificate of its CA that began a year ago.
certificate_ends_in() { # SECONDS
  local ca=$work/short
  rm -rf "$ca" && mkdir "$ca" && touch "$ca/index"
  printf '%s\n' '[ca]' 'default_ca = own' '[own]' "database = $ca/index" "new_certs_dir = $ca" 'rand_serial = yes' \
    'default_md = sha256' 'policy = any' 'copy_extensions = copy' '[any]' 'commonName = supplied' > "$ca/config"
  openssl x509 -x509toreq -copy_extensions copy -in "$work/tls/tls.crt" -key "$work/tls/tls.key" -out "$ca/request"
  openssl ca -batch -notext -config "$ca/config" -cert "$work/tls/ca.crt" -keyfile "$work/tls/ca.key" -in "$ca/request" \
    -startdate "$(date -u -d '1 year ago' +%Y%m%d%H%M%SZ)" -enddate "$(date -u -d "$1 seconds" +%Y%m%d%H%M%SZ)" \
    -out "$ca/tls.crt" 2> "$ca/log" || die "no certificate: $(cat "$ca/log")"
  use_certificate "$ca/tls.crt"
}
use_certificate() { # FILE
  kn patch secret ashlar-tls -p "{\"data\": {\"tls.crt\": \"$(base64 -w0 "$1")\"}}" > /dev/null
  reload_secrets
}

withdraw_bad_tag
argocd_shows Healthy ^serving

# A tag that does not exist, for both images.
writers_start
stores_tag=$(current_version store) coordinators_tag=$(current_version coordinator)
set_version store mistyped
set_version coordinator mistyped
push "Release a mistyped tag"
argocd_says Degraded coordinator 'coordinator-[0-9] is in ImagePullBackOff.*ashlar/coordinator:mistyped'
eventually 30 "the status names the image" status_matches '"pod_failing: .*ashlar/coordinator:mistyped'
kn create job backup-mistyped --from=cronjob/backup > /dev/null
lacks_image() { kn get pods -l job-name=backup-mistyped -o 'jsonpath={..state.waiting.message}' | grep mistyped; }
eventually 120 "the backup's pod lacks its image" lacks_image
set_version store "$stores_tag"
set_version coordinator "$coordinators_tag"
push "Revert the mistyped tag"
becomes_healthy
writers_clean
said=$(rollout backup) || die "$said"
[[ $said == *'deleting the backup backup-mistyped'*'done: '* ]] || die "$said"

# The certificate nears its end, and expires.
certificate_ends_in $((20 * 86400))
eventually 120 "the status warns" status_matches '"certificate_expiring: '
argocd_shows Healthy ^serving
certificate_ends_in 45
argocd_says Degraded coordinator 'tls.crt expires at .*Renew it'
argocd_shows Degraded 'tls.crt expired at'
use_certificate "$work/tls/tls.crt"
becomes_healthy

# Two of three nodes lose their power, and with them both quorums.
nodes=$(kn get pods -l app.kubernetes.io/name=coordinator -o 'jsonpath={range .items[*]}{.spec.nodeName}{"\n"}{end}' |
  sort -u | grep -vx "$(k -n "$client_namespace" get pod client -o 'jsonpath={.spec.nodeName}')" | sed -n 1,2p)
for node in $nodes; do node_fault kill "$node" > /dev/null; done
argocd_says Degraded coordinator 'The coordinators have no quorum.*delete no claim'
for node in $nodes; do node_fault heal "$node" > /dev/null; done
becomes_healthy
all_stages_are_there

# A stop, during which claims are deleted, as by a restore that is then interrupted.
component_on stop
push "Stop"
eventually 300 "all pods are gone" no_pods
argocd_says Suspended store Stopped
kn delete pvc data-store-2 data-coordinator-2 > /dev/null
argocd_says Suspended coordinator 'rollout restore'
component_off stop
push "Start"
becomes_healthy
all_stages_are_there
