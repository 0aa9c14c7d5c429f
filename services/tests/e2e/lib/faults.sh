# Faults of nodes. The test cluster does them itself; on your own cluster NODE_FAULT names a program that is called as
# `NODE_FAULT cut NODE`, `NODE_FAULT kill NODE`, `NODE_FAULT heal NODE`, and `NODE_FAULT exec NODE COMMAND...` for a command on a node.
# Likewise API_SERVER_FAULT is called as `API_SERVER_FAULT stop` and `API_SERVER_FAULT start`.

faulty_nodes='' cordoned='' argocd_away=''

node_fault() { # cut|kill|heal NODE
  if [ -n "${NODE_FAULT:-}" ]; then
    "$NODE_FAULT" "$1" "$2"
  elif [ -x "$TEST_TOOLS/cluster/cluster" ]; then
    case $1 in
      cut) "$TEST_TOOLS/cluster/cluster" node-down "$2" ;;
      kill) "$TEST_TOOLS/cluster/cluster" node-kill "$2" ;;
      heal) "$TEST_TOOLS/cluster/cluster" node-up "$2" ;;
    esac
  else
    die "set NODE_FAULT to a program that cuts nodes off (services/tests/e2e/lib/faults.sh)"
  fi
  if [ "$1" = heal ]; then faulty_nodes=${faulty_nodes/ $2/}; else faulty_nodes+=" $2"; fi
}

# A run that fails in the middle leaves no broken node behind.
heal_all() {
  local node
  for node in $faulty_nodes; do node_fault heal "$node" || true; done
  [ -z "$cordoned" ] || uncordon "$cordoned" || true
  [ -z "$argocd_away" ] || argocd_on || true
}

cordon() { k cordon "$1" > /dev/null; cordoned=$1; }
uncordon() { k uncordon "$1" > /dev/null; cordoned=''; }

node_ready() { [ "$(k get node "$1" -o 'jsonpath={.status.conditions[?(@.type=="Ready")].status}')" = "$2" ] || { echo "$1 is not yet Ready=$2"; return 1; }; }

# Cuts the node of store-2 off under a load, and returns when Kubernetes has noticed. Writes must go on. Sets `node`.
cut_off_store() { # LOAD
  local before began
  node=$(pod_field store-2 '{.spec.nodeName}')
  client_elsewhere "$node"
  load_start "$1" "$(pod_url store-2)" "$(pod_url store-1)" "$(pod_url store-0)"
  stall_start "$1-shards" "$(pod_url store-1)" "$(pod_url store-0)"
  before=$(in_client "wc -l < /tmp/$1.log") began=$(now_ms)
  node_fault cut "$node" > /dev/null
  eventually 120 "writes go on without $node" in_client "[ \$(grep -c ' 20' /tmp/$1.log) -gt $((before + 60)) ]"
  seen "$node cut off; 60 more writes acknowledged within $(ms_since "$began")"
  eventually 120 "$node is NotReady" node_ready "$node" Unknown
  stall_stop "$1-shards"
}

node_exec() { # NODE COMMAND...
  local node=$1
  shift
  if [ -n "${NODE_FAULT:-}" ]; then "$NODE_FAULT" exec "$node" "$@"; else "$TEST_TOOLS/cluster/cluster" node-exec "$node" "$@"; fi
}

# The controller of Argo CD is away: nothing is synced. A killed one of the test tools comes back by their `up`.
argocd_off() {
  local home
  argocd_away=1
  if [ -n "$own_argocd" ]; then
    home=$("$TEST_TOOLS/argocd/argocd" repo-dir)
    kill "$(cut -d' ' -f1 "${home%/git/*}/run/argocd-application-controller.pid")"
  else
    ka scale statefulset argocd-application-controller --replicas=0 > /dev/null
    ka wait --for=delete pod -l app.kubernetes.io/name=argocd-application-controller --timeout=60s > /dev/null
  fi
}
argocd_on() {
  if [ -n "$own_argocd" ]; then "$TEST_TOOLS/argocd/argocd" up --kubeconfig "$KUBECONFIG"; else ka scale statefulset argocd-application-controller --replicas=1; fi > /dev/null
  argocd_away=''
}

can_stop_api_server() { [ -n "${API_SERVER_FAULT:-}$own_cluster" ] || { not_run "set API_SERVER_FAULT (services/tests/e2e/lib/faults.sh)"; return 1; }; }
api_server_responds() { k get --raw /readyz --request-timeout=5s > /dev/null 2>&1; }

# A file records the outage, so that it also ends after a subshell has failed.
api_server_off() {
  touch "$work/api-server-off"
  if [ -n "${API_SERVER_FAULT:-}" ]; then
    "$API_SERVER_FAULT" stop
  else
    # A controller manager with leader election exits during the outage. This one would take all nodes for lost.
    stop_control_program kube-controller-manager
    stop_control_program kube-apiserver
  fi
  ! api_server_responds || die "the API server still responds"
}
api_server_on() {
  [ -e "$work/api-server-off" ] || return 0
  if [ -n "${API_SERVER_FAULT:-}" ]; then "$API_SERVER_FAULT" start; else start_control_program kube-apiserver; fi
  rm "$work/api-server-off"
  eventually 180 "the API server is back" api_server_responds
  start_control_program kube-controller-manager
}

# The test cluster has a shell loop for each program of its control plane, which restarts it unless the loop is paused.
stop_control_program() { # NAME
  local control loop program
  read -r control _ < "${KUBECONFIG%/*}/run/control.pid"
  for loop in $(pgrep -P "$control"); do
    program=$(pgrep -P "$loop" -f "^[^ ]*/$1 ") || continue
    echo "$loop" > "$work/paused.$1"
    kill -STOP "$loop"
    kill -KILL "$program"
    return
  done
  die "the test cluster runs no $1"
}
start_control_program() { # NAME
  [ -e "$work/paused.$1" ] || return 0
  kill -CONT "$(cat "$work/paused.$1")"
  rm "$work/paused.$1"
}

# Without the API server, only its node reaches a container. CONTAINER is `NODE ID`, as container_of prints it.
container_of() { # NAMESPACE POD
  k -n "$1" get pod "$2" -o 'jsonpath={.spec.nodeName} {.status.containerStatuses[0].containerID}' |
    sed -n 's|containerd://||p' | not_empty "container of containerd in $2"
}
in_container() { node_exec "${1% *}" ctr -n k8s.io tasks exec --exec-id "drill-$(now_ms)" "${1#* }" sh -c "$2" < /dev/null; } # CONTAINER COMMAND
kill_container() { node_exec "${1% *}" ctr -n k8s.io tasks kill --signal KILL "${1#* }"; } # CONTAINER
