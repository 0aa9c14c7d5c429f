# shellcheck shell=bash disable=SC2154 # sourced by ../run
# The image of `make dev-image` runs as one pod. curl, etcdctl and the Java client use it through forwarded ports with
# other numbers. It stops cleanly on SIGTERM, and the next pod finds its data in the volume.
[ -n "${NATIVE:-}" ] || { not_run "the image needs native executables (NATIVE=1)"; return 0; }
[ -x "${ETCD:-}" ] || { not_run "ETCD does not name the program etcd, with etcdctl beside it"; return 0; }
[ -f services/tools/cli/target/ashlar.jar ] || { not_run "the Java client is not built (make build)"; return 0; }
make -s dev-image PUSH=1 TAG="$built_version" REGISTRY="${PUSH_REGISTRY:-$REGISTRY}" PLAIN_HTTP="${PLAIN_HTTP:-false}" \
  ${BASE_NATIVE_IMAGE:+BASE_NATIVE_IMAGE="$BASE_NATIVE_IMAGE"} > "$work/images" 2>&1 || die "no image: $(cat "$work/images")"

cat > "$work/Visit.java" << 'END'
import dev.ashlar.client.AshlarClient;

void main(String[] arguments) {
    try (AshlarClient ashlar = AshlarClient.builder().endpoints(arguments[0]).build()) {
        ashlar.put("java", ashlar.get("etcdctl").orElseThrow().text() + " java");
    }
}
END

dev_is_ready() { kn logs dev | grep '^Ready after'; }
dev_forwards() { [ "$(grep -c '^Forwarding from' "$work/forward-dev")" = 3 ]; }
dev_url() { sed -n "s|^Forwarding from \(.*\) -> $1\$|http://\1|p" "$work/forward-dev"; } # PORT
dev_etcdctl() { "${ETCD%/*}/etcdctl" --endpoints "$(dev_url 2379)" "$@"; }
dev_has_ended() { kn get pod dev -o 'jsonpath=exit code {.status.containerStatuses[0].state.terminated.exitCode}' | grep 'code 0$'; }

dev_up() {
  kn apply -f - > /dev/null << END
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: dev}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: dev}
spec:
  restartPolicy: Never
  securityContext: {fsGroup: 1001}
  volumes: [{name: data, persistentVolumeClaim: {claimName: dev}}]
  containers:
    - name: dev
      image: $REGISTRY/ashlar/dev:$built_version
      args: [--keyspace, shop]
      volumeMounts: [{name: data, mountPath: /data}]
      readinessProbe: {httpGet: {path: /q/health/ready, port: 9000}, periodSeconds: 1}
END
  kn wait --for=condition=Ready pod/dev --timeout=180s > /dev/null || die "the pod is not ready: $(kn logs dev)"
  eventually 60 "the container says that it is ready" dev_is_ready
  seen "$1: $(dev_is_ready)"
  : > "$work/forward-dev"
  $KUBECTL -n "$namespace" port-forward --address 127.0.0.1 pod/dev :8080 :2379 :8180 >> "$work/forward-dev" 2>&1 &
  forwarder=$!
  eventually 60 "the ports are forwarded" dev_forwards
}

(
  namespace=ashlar-dev forwarder=''
  trap 'kill $forwarder 2> /dev/null || true' EXIT
  k create namespace $namespace > /dev/null
  eventually 60 "the namespace has its service account" kn get serviceaccount default
  dev_up 'new data'

  curl -fsS "$(dev_url 8080)/v1/keyspaces/shop/leases" -d '{}' > /dev/null
  curl -fsS -X PUT "$(dev_url 8080)/v1/kv/curl" -d curl > /dev/null
  dev_etcdctl put etcdctl "$(dev_etcdctl get curl --print-value-only) etcdctl" > /dev/null
  "$(bin/find-jdk)/bin/java" -cp 'services/tools/cli/target/lib/*' "$work/Visit.java" "$(dev_url 8080)"
  [[ $(dev_etcdctl member list) == *"$(dev_url 2379)"* ]] || die "the member list lacks the forwarded port"
  [[ $(curl -fsSL "$(dev_url 8180)/") == *'<title>'* ]] || die "no dashboard"
  # A port-forward arrives on loopback, and a port that Docker maps at the container's own address.
  address=$(kn get pod dev -o 'jsonpath={.status.podIP}')
  kn exec dev -- ashlar -e "http://$address:8080" get java > /dev/null

  kill $forwarder
  kn exec dev -- sh -c 'kill -TERM 1'
  eventually 60 "the container ends with exit code 0" dev_has_ended
  [[ $(kn logs dev) != *killed* ]] || die "a process did not stop by itself: $(kn logs dev)"
  kn delete pod dev > /dev/null
  dev_up 'the data of the first pod'
  [ "$(curl -fsS "$(dev_url 8080)/v1/kv/java")" = 'curl etcdctl java' ] || die "the value of the three clients is gone"
  seen "each client read the write of the one before, and the value outlived the pod"
  k delete namespace $namespace > /dev/null
)
