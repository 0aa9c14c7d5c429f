# shellcheck shell=bash disable=SC2154,SC2034,SC2016,SC2317,SC2329 # sourced by ../run; the pods' shells expand the commands
# docs/operations/security.md, as it is written, but with tokens of ten minutes. In another namespace, `ashlar` and etcdctl
# write through two renewals of their token, and no request fails. Meanwhile a bad line is pushed, a Secret is deleted, a
# store crashes while the API server is down, and a second team is admitted and shut out. Only that crash may cause
# retries. The drill reports all checks that fail, and leaves logins on.
# On a cluster of your own, set API_SERVER_FAULT and NODE_FAULT, and TEAM_IMAGE to an image that has sh, curl, ashlar and
# etcdctl, and only sleeps.
# Environment: production
in_production || return 0
# shellcheck source=/dev/null
. services/tests/e2e/lib/team.sh
can_stop_api_server && team_image || return 0
guide=$work/logins-guide
sed -n '/^## Admit a team/,/^## Tokens/p' docs/operations/security.md > "$guide"

# The steps

admit_team_a() {
  as_operator "$(from_guide '^make .* FOR=')"
  as_operator "make -C \$ASHLAR keyspace OVERLAY=\$PWD/$namespace NAME=team-a FOR=serviceaccount-secret:shop/leaver"
  NAMESPACE=$namespace gitops/components/etcd/client-certificates/make-certificate "$work/clients" cluster-a | sh > /dev/null
  component_on components/etcd/client-certificates
  # The guide warns that a container with variables from a ConfigMap cannot restart without the API server.
  sed -i 's|envFrom: .*|env: [{name: ASHLAR_ELECTION_MS, value: "1500"}]|' "$(overlay_file settings.yaml)"
  cat >> "$(overlay_file settings.yaml)" << Y
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: store}
spec: {template: {spec: {containers: [{name: store, env: [{name: ASHLAR_AUDIT_CHANGES, value: team-a}]}]}}}
Y
  local before
  before=$(set_field '{.status.updateRevision}')
  as_operator "$(from_guide '^git add')"
  eventually 120 "the commit is applied" has_other_revision "$before"
  rollout_ends ^complete
  becomes_healthy
}

guide_commands_work() {
  local output
  output=$(in_pod api "set -e; $(guide_block 'ashlar put greeting')")
  [[ $output == *hello ]] || die "curl has printed: $output"
  output=$(in_pod api "$(guide_block 'any:$(cat')")
  [ "$output" = $'greeting\nhello' ] || die "etcdctl with the projected token has printed: $output"
  [ "$(in_pod worker 'etcdctl get greeting --print-value-only')" = hello ] || die "etcdctl with the Secret's token has not read the key"
}

certificate_logs_in() {
  local file
  for file in tls.crt tls.key; do in_pod other "echo $(base64 -w 0 "$work/clients/cluster-a/$file") | base64 -d > /tmp/$file"; done
  [ "$(in_pod other "$(etcdctl_at store-0) --cert /tmp/tls.crt --key /tmp/tls.key get greeting --print-value-only")" = hello ] ||
    die "the certificate has not read the key"
}

strangers_are_refused() {
  local pod response
  for pod in $stores; do
    responds 200 api "$pod" keyspaces/team-a/kv/greeting
    responds 403 api "$pod" kv/greeting
    responds 403 other "$pod" keyspaces/team-a/kv/greeting
    responds 403 other "$pod" cluster
    responds 401 api "$pod" keyspaces/team-a/kv/greeting /var/run/secrets/kubernetes.io/serviceaccount/token
  done
  etcd_refuses other store-0 /ashlar/token
  response=$(in_pod other "$(curl_with /ashlar/token) -o /dev/null -w '%{http_code}' https://coordinator.$namespace.svc:8080/v1/cluster")
  [ "$response" = 403 ] || die "a coordinator responds with $response to an account without a line"
  in_pod api "$(curl_with /ashlar/token) -f -o /dev/null https://coordinator.$namespace.svc:8080/v1/cluster"
}

change_is_logged() {
  local revision
  revision=$(in_pod api "$(curl_with /ashlar/token) -f -o /dev/null -D - -X PUT -d on \$ASHLAR_ENDPOINT/v1/keyspaces/team-a/kv/app/flag" |
    sed -n 's/^etag: "\([0-9]*\)".*/\1/Ip' | not_empty revision)
  has_line() {
    kn logs -l app.kubernetes.io/name=store --tail=-1 |
      grep -E "audit=key_changed .*key=app/flag revision=$revision token=serviceaccount:shop/api( |\$)"
  }
  eventually 30 "a store logs the change of revision $revision" has_line
  seen "$(has_line | sed 's/.*audit=/audit=/')"
}

push_bad_line() {
  local pod
  printf '%s\n' 'serviceaccount:shop/typo  wirte@team-a' 'serviceaccount:shop/other  read@team-a' >> "$(overlay_file access)"
  push_access "A bad line, and a good one after it"
  for pod in $stores; do
    within_two_minutes "$pod has the good line" responds 200 other "$pod" keyspaces/team-a/kv/greeting
  done
  status_names_line() {
    if check_status > "$work/status" 2>&1 || ! grep 'line [0-9]* of the file access' "$work/status"; then cat "$work/status"; return 1; fi
  }
  eventually 30 "ashlar status --check fails, and names the line" status_names_line
  seen "status: $(status_names_line | head -n 1)"
}

revert_bad_line() {
  local pod
  revert_access "A bad line"
  for pod in $stores; do
    within_two_minutes "$pod has lost the good line" responds 403 other "$pod" keyspaces/team-a/kv/greeting
  done
  eventually 120 "the revert cures the status" check_status
}

deleted_secret_is_revoked() {
  local pod
  in_pod other 'cp /leaver/token /tmp/leaver'
  for pod in $stores; do etcd_reads other "$pod" /tmp/leaver; done
  rm "$(deployed)/shop/leaver.yaml"
  push "Delete a Secret"
  has_commit() { [ "$(ka get applications.argoproj.io shop -o 'jsonpath={.status.sync.revision}')" = "$(head_commit)" ]; }
  eventually 120 "the team's Application has the commit" has_commit
  k -n shop delete secret leaver > /dev/null # fails if Argo CD has pruned it, which the guide says it does not
  synced=$SECONDS
  for pod in $stores; do within_two_minutes "$pod refuses the deleted Secret's token" etcd_refuses other "$pod" /tmp/leaver; done
  seen "all stores refuse the token $((SECONDS - synced)) s after its Secret was deleted"
}

# The outage outlasts the minute after which a store checks a Secret's token again. It begins while the projected token
# is young, since Kubernetes cannot renew that meanwhile.
store_crashes_without_api_server() {
  local pod began store api worker client
  eventually 660 "the projected token is young" slowly in_pod api '[ $(($(date +%s) - $(stat -L -c %Y /ashlar/token))) -lt 180 ]'
  in_pod worker 'printf %s "$ETCDCTL_PASSWORD" > /tmp/token'
  for pod in $stores; do etcd_reads worker "$pod" /tmp/token; done
  store=$(container_of "$namespace" store-1) api=$(container_of shop api) worker=$(container_of shop worker)
  client=$(container_of "$client_namespace" client)
  logins_work() { # POD
    in_container "$api" "$(curl_with /ashlar/token) -f -o /dev/null $(pod_url "$1")/v1/keyspaces/team-a/kv/greeting" &&
      in_container "$worker" "unset ETCDCTL_ENDPOINTS; $(etcdctl_at "$1") get greeting" > /dev/null &&
      in_container "$client" "curl -fsS -m 20 -K /tmp/curlrc -o /dev/null $(pod_url "$1")/v1/keyspaces"
  }
  api_server_off
  began=$(date +%s)
  in_container "$api" 'date +%s > /tmp/crash'
  kill_container "$store"
  eventually 120 "the restarted store accepts all kinds of tokens" logins_work store-1
  in_container "$api" 'date +%s >> /tmp/crash'
  seen "store-1 accepts logins $(($(date +%s) - began)) s after its crash, without the API server"
  eventually 120 "the outage has lasted 90 s" has_passed $((began + 90))
  for pod in $stores; do logins_work "$pod" || die "$pod refuses a login after 90 s without the API server"; done
  ! api_server_responds || die "the API server was not down"
  api_server_on
  has_restarted() { [ "$(pod_field store-1 '{.status.containerStatuses[0].restartCount}')" -gt 0 ] && pod_ready store-1; }
  eventually 180 "Kubernetes reports the restart of store-1" has_restarted
}

# The watches use the Service `store`: the revert deletes the team's own, which might end them too.
team_b_comes_and_goes() {
  local pod name before
  before=$(server_pods)
  as_operator "make -C \$ASHLAR keyspace OVERLAY=\$PWD/$namespace NAME=team-b FOR=shop/other"
  push_access "Admit team B"
  for pod in $stores; do within_two_minutes "$pod admits team B" responds 200 other "$pod" keyspaces/team-b/kv; done
  seen "team B is admitted $((SECONDS - synced)) s after the sync"
  # The token of this pod lasts a day, so no expiry ends these watches.
  start_in other http-watch "$(curl_with /ashlar/token) -N -m 900 $(service_url)/v1/keyspaces/team-b/watch"
  start_in other etcd-watch "etcdctl --endpoints https://store.$namespace.svc:2379 --cacert /ashlar/ca.crt --dial-timeout 20s \
    --user any:\$(cat /ashlar/token) watch --prefix news"
  watches_run() {
    in_pod other "$(curl_with /ashlar/token) -f -X PUT -d v $(service_url)/v1/keyspaces/team-b/kv/news/before &&
      cd /tmp && grep news/before http-watch.out && grep news/before etcd-watch.out && ! ls *-watch.ended"
  }
  eventually 60 "both watches of team B get an event" watches_run

  revert_access "Admit team B"
  for pod in $stores; do within_two_minutes "$pod shuts team B out" responds 403 other "$pod" keyspaces/team-b/kv; done
  for name in http-watch etcd-watch; do
    within_two_minutes "the $name of team B ends" in_pod other "tail -n 3 /tmp/$name.out; [ -e /tmp/$name.ended ]"
  done
  seen "team B is shut out $((SECONDS - synced)) s after the sync, and both watches have ended"
  etcd_refuses other store-0 /ashlar/token
  [[ $(http GET "$(service_url)/v1/keyspaces/team-b/kv/news/before") == 200* ]] || die "the revert has deleted the team's key"
  [ "$(server_pods)" = "$before" ] || die "a commit of the team has restarted a pod"
}

two_renewals_pass() {
  eventually 1300 "both clients have written with a third token" slowly in_pod api \
    'for name in http projected; do [ $(awk "\$3 == \"ok\" {print \$4}" /tmp/$name.log | sort -u | wc -l) -ge 3 ] || exit; done'
}

secret_stays_in_sync() {
  eventually 120 "the team's Application is Synced and Healthy" team_is_synced
  [ "$(secret_version)" = "$filled_secret" ] || die "the Secret has changed since Kubernetes filled it in"
}

no_token_is_logged() {
  local pod pattern='eyJ[A-Za-z0-9_-]{16}'
  { in_pod api 'cat /tmp/tokens'; in_pod worker 'echo "$ETCDCTL_PASSWORD"'; } | sort -u > "$work/used"
  [ "$(grep -cE "$pattern" "$work/used")" -ge 2 ] || die "the pattern does not find the clients' tokens"
  { sed -n 's/.*\.\(.\{20\}\).*/\1/p' "$work/used"; echo "$admin_token"; } > "$work/signatures"
  for pod in $(kn get pods --field-selector status.phase=Running -o name | not_empty pods); do
    kn logs "$pod" --all-containers | not_empty "log of $pod"
  done > "$work/logs"
  kn logs store-1 --previous | not_empty "log of the crashed store" >> "$work/logs"
  grep -q token=serviceaccount:shop/api "$work/logs" || die "the logs do not name the team"
  ! grep -qE "$pattern" "$work/logs" || die "a log has the beginning of a token"
  ! grep -qFf "$work/signatures" "$work/logs" || die "a log has the secret part of a token"
  seen "no token in $(wc -l < "$work/logs") log lines"
}

# The drill

git -C "$(deployed)" config push.default current
stage_begin
# The first renewal is eight minutes away, so the team's pods start before the rollout.
team_up
filled_secret=$(secret_version)
admit_team_a
check writers_clean
stores=$(store_names | not_empty stores)
for pod in $stores; do eventually 120 "$pod admits team A" responds 200 api "$pod" keyspaces/team-a/kv; done
check guide_commands_work
start_writer api http 'ashlar put $key v'
start_writer api projected "$(guide_block 'any:$(cat' | sed 's/get greeting/--dial-timeout 20s --command-timeout 20s put $key v/')"
start_writer worker secret 'etcdctl --dial-timeout 20s --command-timeout 20s put $key v'
start_in api watch 'ashlar watch drill/secret/'
start_in worker watch 'etcdctl --dial-timeout 20s watch --prefix drill/secret/'

check certificate_logs_in
check strangers_are_refused
check change_is_logged
check eventually 120 "the status is good before the bad line" check_status
check push_bad_line
check revert_bad_line
check deleted_secret_is_revoked
check store_crashes_without_api_server
api_server_on
check team_b_comes_and_goes
check two_renewals_pass
check writer_is_clean api http
check writer_is_clean api projected
check writer_is_clean worker secret
check watch_is_complete api
check watch_is_complete worker
check secret_stays_in_sync
check no_token_is_logged
checks_have_passed
team_down
becomes_healthy
