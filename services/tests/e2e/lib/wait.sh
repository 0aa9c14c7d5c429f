# Waiting for conditions: each says what it saw last when it gives up.

eventually() { # SECONDS TEXT COMMAND...
  local until=$((SECONDS + $1)) text=$2 last
  shift 2
  until last=$("$@" 2>&1); do
    [ $SECONDS -lt $until ] || die "$text: not within the time; last seen: ${last:-nothing}"
    sleep 0.3
  done
}

# For long waits, during which kubectl would take the processors from the cluster.
slowly() { "$@" || { sleep 2; return 1; }; } # COMMAND...

# Unlike [ -z "$(COMMAND)" ], this does not take a failed command for an empty result.
prints_nothing() { # COMMAND...
  local output
  output=$("$@") || return
  [ -z "$output" ] || { echo "$output"; return 1; }
}

# A filter for lists that are compared later: two empty lists would be equal.
not_empty() { grep . || die "found no $1"; } # NOUN

has_passed() { [ "$(date +%s)" -gt "$1" ]; } # SECONDS since 1970

app_state() {
  ka get applications.argoproj.io "$namespace" -o 'jsonpath={.status.sync.status} {.status.health.status} {.status.sync.revision} {.status.operationState.phase}'
}

app_at() { # SERVICE COMMIT
  local state
  state=$(app_state)
  # A new Application whose objects exist already never syncs.
  [ "${state%Succeeded}" = "Synced Healthy $2 " ] || { echo "$1: $state, wanted $2"; return 1; }
}

# The Application is Synced and Healthy at the newest commit of the deployed repository. SERVICE is for the message.
wait_app() { # SERVICE SECONDS
  eventually "$2" "the Application of $1 Synced and Healthy" app_at "$1" "$(head_commit)"
}

# Both services after a push.
wait_services() { wait_app 'both services' 900; }

pod_field() { kn get pod "$1" -o "jsonpath=$2" 2> /dev/null; }
pod_ready() { [ "$(pod_field "$1" '{.status.conditions[?(@.type=="Ready")].status}')" = True ] || { echo "$1 is not ready"; return 1; }; }
pod_replaced() { # POD OLD-UID: another pod of this name is ready
  local uid
  uid=$(pod_field "$1" '{.metadata.uid}')
  [ -n "$uid" ] && [ "$uid" != "$2" ] || { echo "$1 is still the old pod or gone"; return 1; }
  pod_ready "$1"
}

another_pod() { # POD OLD-UID: another pod of this name is there, ready or not
  local uid
  uid=$(pod_field "$1" '{.metadata.uid}')
  [ -n "$uid" ] && [ "$uid" != "$2" ] || { echo "$1 is still the old pod or gone"; return 1; }
}
pending() { [ "$(pod_field "$1" '{.status.phase}')" = Pending ] || { echo "$1 is not yet Pending"; return 1; }; }
waits_for_others() { # POD: what the cluster says that it waits for, before it stops
  cluster_view | grep -o "$1 waits to stop: [^\"]*"
}
stopping() { [ -n "$(pod_field "$1" '{.metadata.deletionTimestamp}')" ] || { echo "$1 has not been told to stop"; return 1; }; }

# Until the application store is done with the newest commit: the fewest stores that served at the same time, in `fewest`.
fewest_serving() { # SECONDS
  local until=$((SECONDS + $1)) now
  fewest=99
  until now=$(app_at store "$(head_commit)"); do
    [ $SECONDS -lt $until ] || die "application store Synced and Healthy: not within the time; last seen: $now"
    now=$(kn get endpointslices -l kubernetes.io/service-name=store -o 'jsonpath={.items[*].endpoints[?(@.conditions.serving==true)].targetRef.name}' | wc -w)
    [ "$now" -ge "$fewest" ] || fewest=$now
  done
}

# A line for each pod of the deployment, which is another one when the pod was replaced or its process started again.
pods_and_restarts() {
  kn get pods -l app.kubernetes.io/part-of=ashlar -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.containerStatuses[*].restartCount}{"\n"}{end}' | sort | not_empty pods
}

cluster_view() { http GET "${service_scheme:-http}://coordinator.$namespace.svc.cluster.local:8080/v1/cluster"; }

# Every shard is at full strength.
strong() {
  local answer
  answer=$(cluster_view)
  [[ $answer == *'"health":"ok"'* ]] || { echo "${answer##*\"health\"}"; return 1; }
}

# Nothing is pushed for this time: every application stays Synced and Healthy, and no pod is touched.
stays_steady() { # SECONDS
  local before began states
  before=$(pods_and_restarts)
  began=$SECONDS
  # Every state that Argo CD writes, the current one first. The exit code does not tell the timeout from a broken watch.
  ka get applications.argoproj.io --watch --request-timeout="${1}s" \
    -o 'jsonpath={.metadata.name} {.status.sync.status} {.status.health.status}{"\n"}' > "$work/states" 2> "$work/watch" || true
  [ $((SECONDS - began)) -ge "$1" ] || die "the watch has ended after $((SECONDS - began)) of $1 s: $(cat "$work/watch")"
  states=$(sort "$work/states" | uniq -c | awk '{printf "%s%s %s %s (written %d times)", sep, $2, $3, $4, $1; sep = ", "}')
  grep -q "^$namespace " "$work/states" || die "the Application was not seen: $states"
  ! grep -qv ' Synced Healthy$' "$work/states" || die "not steady: $states"
  [ "$(pods_and_restarts)" = "$before" ] || die "pods were restarted"
  seen "steady for $1 s: $states"
}
