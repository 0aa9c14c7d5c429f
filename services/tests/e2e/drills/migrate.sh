# shellcheck shell=bash disable=SC2154 # sourced by ../run
# The commands of docs/import.md, on a default installation: it has tokens and no keyspace.
# The dry run names what is missing. Afterwards a pod reads and writes with its token at the printed endpoint.
[ -x "${ETCD:-}" ] || { not_run "ETCD does not name the program etcd, with etcdctl beside it"; return 0; }
[ -f services/tools/cli/target/ashlar.jar ] || { not_run "the command ashlar is not built (make build)"; return 0; }
client_up
plain=$(head_commit)

guide() { # WORDS: the shell block of the guide that has them
  awk -v words="$1" '/^```/ { if (inside && index(block, words)) { printf "%s", block; found = 1; exit }
    inside = ($0 == "```sh"); block = ""; next } { block = block $0 "\n" } END { exit !found }' \
    "$repository/docs/import.md"
}
as_operator() { (cd "$(deployed)" && PATH=$work/operator:$repository/bin:$PATH bash -eo pipefail -c "$1"); }
follow_guide() { # WORDS: runs that block, with its output in $work/said
  local commands
  commands=$(guide "$1") || die "the guide has no block with '$1'"
  as_operator "${commands//\~\/ashlar-secrets\/ashlar/$work/auth}" > "$work/said" 2>&1 || die "the guide's '$1' has failed: $(cat "$work/said")"
}
said() { grep -qF -- "$1" "$work/said" || die "'$1' is missing in: $(cat "$work/said")"; }
no_warnings() { follow_guide --dry-run; ! grep '^warning:' "$work/said"; }
old_etcdctl() { "${ETCD%/*}/etcdctl" --endpoints "$OLD_ETCD" "$@"; }
post() { in_client "curl -sS -m 10 -H 'Authorization: ${3:-}' -d '$2' $endpoint/v3/$1"; } # PATH BODY [LOGIN]
etcd_call() { # METHOD BODY EXPECTED: from the client pod, which logs in with the token as its password
  local response
  response=$(post auth/authenticate "{\"name\":\"any\",\"password\":\"$token\"}")
  [[ $response =~ \"token\":\ *\"([^\"]+) ]] || { echo "no login: $response"; return 1; }
  response=$(post "kv/$1" "$2" "${BASH_REMATCH[1]}")
  [[ $response == *"$3"* ]] || { echo "$response"; return 1; }
}
forward_store() {
  [ -z "$forwarder" ] || { kill "$forwarder" 2> /dev/null || true; wait "$forwarder" || true; }
  # As a function, kubectl would run in a subshell, and outlive the signal to that.
  eval "$(guide port-forward | sed "s|^kubectl|$work/operator/kubectl|")" > "$work/forward-store" 2>&1
  forwarder=$!
  eventually 60 "the port is forwarded" grep -q '^Forwarding from' "$work/forward-store"
}

kubectl_as_program

(
  export ASHLAR_TOKEN=$admin_token OLD_ETCD=http://127.0.0.1:23790
  "$ETCD" --data-dir "$work/old-etcd" --listen-client-urls $OLD_ETCD --advertise-client-urls $OLD_ETCD \
    --listen-peer-urls http://127.0.0.1:23800 > "$work/old-etcd.log" 2>&1 &
  old_etcd=$! forwarder=''
  trap 'kill $old_etcd $forwarder 2> /dev/null || true' EXIT
  eventually 60 "the old etcd takes a write" old_etcdctl put greeting hello

  forward_store
  eventually 120 "the first dry run" follow_guide --dry-run
  for missing in "has no Service" "requires tokens" "no quota"; do said "$missing"; done
  seen "the dry run names the missing Service, token and quota"

  add_keyspace team-a 256MiB '' 1h > /dev/null
  push "A keyspace for team A"
  follow_guide make-tokens
  token=$(sed -n 's/^shop: //p' "$work/said")
  [ -n "$token" ] || die "make-tokens has printed no token for shop"
  wait_services
  # The forwarded port ends with its pod.
  kn rollout status statefulset/store --timeout=600s > /dev/null
  forward_store
  eventually 300 "a dry run without warnings" no_warnings

  follow_guide '# copies' <<< cutover
  endpoint=$(tail -n 1 "$work/said" | awk '{print $NF}')
  [ "$endpoint" = "http://team-a.$namespace.svc:2379" ] || die "the last line has no endpoint: $(cat "$work/said")"
  seen "$(tail -n 1 "$work/said")"

  eventually 180 "a pod reads the migrated key" etcd_call range '{"key":"Z3JlZXRpbmc="}' aGVsbG8=
  eventually 180 "a pod writes" etcd_call put '{"key":"bmV3"}' '"revision"'
  follow_guide '# checks' < /dev/null
  said "etcd has not moved since"
  seen "a pod reads and writes at $endpoint with its token"
)

revert_to "$plain" "Without the keyspace"
wait_services
