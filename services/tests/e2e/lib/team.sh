# shellcheck shell=bash disable=SC2154,SC2034,SC2016 # sourced by the drill life-logins; the pods' shells expand the commands
# The team of that drill, in the namespace `shop`, whose objects come from a folder and an Application of its own. The
# pods `api` and `worker` are those of the guide. The pod `other` has an account without a line.

team_image() {
  local program=services/tools/cli/target/ashlar
  [ -z "${TEAM_IMAGE:-}" ] || return 0
  [ -n "$own_cluster" ] || { not_run "set TEAM_IMAGE"; return 1; }
  [ -x "${ETCD:-}" ] || { not_run "ETCD does not name the program etcd, with etcdctl beside it"; return 1; }
  [ -x $program ] || { not_run "the native command ashlar is not built (make native-build)"; return 1; }
  "$TEST_TOOLS/cluster/cluster" image drill/team:1 --from base/jre:25 --add "$(realpath $program):/usr/bin/ashlar" \
    --add "$(realpath "${ETCD%/*}/etcdctl"):/usr/bin/etcdctl" --entrypoint sleep --cmd 86400 || die "the team's image was not built"
  TEAM_IMAGE=$REGISTRY/drill/team:1
}

# The guide

adapted() {
  sed -E "s/(-n |add |audience: |PWD\/)ashlar\b/\1$namespace/; s/\.ashlar\.svc/.$namespace.svc/
    s|registry.example/shop/.*|$TEAM_IMAGE|; s/expirationSeconds: 86400/expirationSeconds: 600/"
}
from_guide() { guide_commands "$guide" "$1" | adapted; } # PATTERN: of single commands
guide_block() { # TEXT: the first indented block that has it
  awk -v RS= -v text="$1" '/^    / && index($0, text) { print; exit }' "$guide" | adapted | not_empty "block with '$1' in $guide"
}
guide_objects() { awk '/^```/ { inside = 0; starts = $0 == "```yaml"; next } starts && /^apiVersion/ { print "---"; inside = 1 } { starts = 0 } inside' "$guide" | adapted; }

# The namespace

team_up() {
  local folder
  folder=$(deployed)/shop
  k create namespace shop > /dev/null
  # Without a request, a busy node starves the pods.
  k -n shop apply -f - > /dev/null <<< '{"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "cpu"},
    "spec": {"limits": [{"type": "Container", "defaultRequest": {"cpu": "100m"}}]}}'
  as_operator "$(from_guide '^kubectl -n ')"
  mkdir "$folder"
  guide_objects > "$folder/guide.yaml"
  cat > "$folder/leaver.yaml" << Y
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: {name: leaver, annotations: {kubernetes.io/service-account.name: leaver}}
Y
  cat > "$folder/other.yaml" << Y
apiVersion: v1
kind: ServiceAccount
metadata: {name: leaver}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: other}
---
apiVersion: v1
kind: Pod
metadata: {name: other}
spec:
  serviceAccountName: other
  containers:
    - name: other
      image: $TEAM_IMAGE
      volumeMounts: [{name: ashlar, mountPath: /ashlar}, {name: leaver, mountPath: /leaver}]
  volumes:
    - {name: leaver, secret: {secretName: leaver}}
    - name: ashlar
      projected:
        sources:
          - serviceAccountToken: {path: token, audience: $namespace, expirationSeconds: 86400}
          - configMap: {name: ashlar-ca}
Y
  push "The team's pods"
  ka apply -f - > /dev/null << Y
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  project: default
  source: {repoURL: '$GIT_URL', path: shop, targetRevision: main}
  destination: {server: 'https://kubernetes.default.svc', namespace: shop}
  syncPolicy: {automated: {prune: true, selfHeal: true}, retry: {limit: 5}}
Y
  eventually 300 "the team's pods run" team_is_synced
}

team_is_synced() { ka get applications.argoproj.io shop -o 'jsonpath={.status.sync.status} {.status.health.status}' | grep -x 'Synced Healthy'; }
secret_version() { k -n shop get secret ashlar -o 'jsonpath={.data.token}' | not_empty "token in the Secret" | sha256sum; }

team_down() {
  ka delete applications.argoproj.io shop > /dev/null
  k -n shop delete pods --all --now > /dev/null
  k delete namespace shop > /dev/null
  rm -r "$(deployed)"/{shop,ca.crt}
  push "The team leaves"
}

# Requests

in_pod() { in_client "$2" shop "$1"; } # POD COMMAND
curl_with() { echo "curl -sS -m 20 --cacert /ashlar/ca.crt -H \"Authorization: Bearer \$(cat $1)\""; } # TOKEN-FILE
etcdctl_at() { # STORE
  echo "ETCDCTL_CACERT=/ashlar/ca.crt etcdctl --endpoints https://$1.store-headless.$namespace.svc:2379 --dial-timeout 20s --command-timeout 20s"
}

responds() { # STATUS POD STORE PATH [TOKEN-FILE]
  local response
  response=$(in_pod "$2" "$(curl_with "${5:-/ashlar/token}") -w ' %{http_code}' $(pod_url "$3")/v1/$4") || return
  [ "${response##* }" = "$1" ] || { echo "$3 responds to $2's GET $4 with '$response', and not with $1" >&2; return 1; }
}

etcd_reads() { # POD STORE TOKEN-FILE
  in_pod "$1" "unset ETCDCTL_ENDPOINTS ETCDCTL_USER ETCDCTL_PASSWORD; $(etcdctl_at "$2") --user any:\$(cat $3) get greeting" > /dev/null
}
etcd_refuses() { # POD STORE TOKEN-FILE: unlike a store that is down
  local output
  if output=$(etcd_reads "$@" 2>&1); then output='it was accepted'; fi
  [[ $output =~ authentication\ failed|permission\ denied ]] || { echo "$2 has not refused the login: $output" >&2; return 1; }
}

check_status() {
  in_pod other "ASHLAR_TOKEN=$admin_token ASHLAR_CA_FILE=/ashlar/ca.crt ASHLAR_ENDPOINT=$(service_url) \
    ASHLAR_COORDINATOR=https://coordinator.$namespace.svc:8080 ashlar status --check"
}

# Commits of the file `access`. Each sets `synced` to the time at which the ConfigMap has changed.

push_access() { # MESSAGE
  push "$1"
  eventually 300 "the file is synced" access_is_synced # Argo CD is slow to notice that the API server is back
  synced=$SECONDS
}
revert_access() { # MESSAGE: of the commit
  local commit
  commit=$(git -C "$(deployed)" log -1 --format=%H --grep "^$1" | not_empty "commit '$1'")
  git -C "$(deployed)" revert --no-commit "$commit"
  push_access "Revert: $1"
}
access_is_synced() { [ "$(kn get configmap access -o 'jsonpath={.data.access}')" = "$(cat "$(overlay_file access)")" ]; }

within_two_minutes() { # TEXT COMMAND...: of `synced`
  eventually $((synced + 120 - SECONDS)) "$1" slowly "${@:2}"
  [ $((SECONDS - synced)) -le 120 ] || die "$1: only after $((SECONDS - synced)) s"
}

# Clients that keep running

start_in() { # POD NAME COMMAND: its output goes to /tmp/NAME.out, and /tmp/NAME.ended appears when it has ended
  in_pod "$1" "echo $(base64 -w 0 <<< "$3") | base64 -d > /tmp/$2.sh
    ( (sh /tmp/$2.sh > /tmp/$2.out 2>&1; touch /tmp/$2.ended) < /dev/null > /dev/null 2>&1 &)"
}

# Writes a new $key every two seconds, and repeats a key until that succeeds. Each try is a line in /tmp/NAME.log:
# `BEGIN END ok CHECKSUM-OF-TOKEN` or `BEGIN END failed OUTPUT`.
start_writer() { # POD NAME COMMAND
  start_in "$1" "$2" "name=$2; request() { $3
    }"'
    i=1
    until [ -e /tmp/$name.stop ]; do
      key=drill/$name/$i began=$(date +%s) token=${ETCDCTL_PASSWORD:-$(cat /ashlar/token)}
      grep -qsF "$token" /tmp/tokens || echo "$token" >> /tmp/tokens
      if output=$(request 2>&1); then
        i=$((i + 1)) result="ok $(echo "$token" | sha256sum | cut -c 1-8)"
      else
        result="failed $(echo "$output" | tr "\n" " ")"
      fi
      echo "$began $(date +%s) $result" >> /tmp/$name.log
      sleep 2
    done'
}

# A try may fail only around the crash of the store, to which the Service goes on routing while the API server is down.
# Even then it must not be refused. Every acknowledged key must be there.
writer_is_clean() { # POD NAME
  local crash written stored
  in_pod "$1" "touch /tmp/$2.stop"
  eventually 60 "the writer $2 ends" in_pod "$1" "[ -e /tmp/$2.ended ]"
  in_pod "$1" "cat /tmp/$2.log" | not_empty "requests of the writer $2" > "$work/tries"
  crash=$(in_pod api 'touch /tmp/crash; cat /tmp/crash' | xargs)
  prints_nothing unexcused_tries "${crash% *}" "${crash#* }" "$work/tries" >&2 || die "these requests of the writer $2 have failed"
  written=$(grep -c '^[0-9 ]* ok ' "$work/tries")
  stored=$(in_pod worker "etcdctl --command-timeout 20s get --prefix --keys-only drill/$2/" | grep -c drill/)
  [ "$stored" = "$written" ] || die "the writer $2 has written $written keys, and $stored are there"
  seen "$2: $written writes with $(awk '$3 == "ok" {print $4}' "$work/tries" | sort -u | wc -l) token(s) in" \
    "$(awk 'NR == 1 {first = $1} END {print $2 - first}' "$work/tries") s, none failed; $(($(wc -l < "$work/tries") - written)) retries at the crash"
}
unexcused_tries() { # CRASH RECOVERY FILE
  awk -v from="$1" -v to="$2" '$3 != "ok" {
    text = tolower(substr($0, index($0, " failed ")))
    if (from == "" || $2 < from || $1 > to + 5 || text ~ /unauthenticated|forbidden|authentication failed|permission denied|invalid auth/) print
  }' "$3" | tail -n 10
}

# The watch of a pod still runs, and has seen every key of the writer `secret` since its first event.
watch_is_complete() { # POD
  local last
  last=$(in_pod worker "grep -c '^[0-9 ]* ok ' /tmp/secret.log")
  eventually 30 "the watch of $1 has the last key" in_pod "$1" "tail -n 3 /tmp/watch.out; grep -qw drill/secret/$last /tmp/watch.out"
  in_pod "$1" '[ ! -e /tmp/watch.ended ]' || die "the watch of $1 has ended"
  in_pod "$1" 'cat /tmp/watch.out' | grep -oE 'drill/secret/[0-9]+' | cut -d / -f 3 | uniq |
    awk 'NR == 1 && $1 > 30 || NR > 1 && $1 != last + 1 { print "key " $1 " follows " last + 0; exit 1 } { last = $1 }' >&2 ||
    die "the watch of $1 has missed a key"
}
