# The disks of a running cluster grow: the claims by a patch each, the template by a commit and a set that is made anew around its pods.
client_up
before=$(pods_and_restarts)
load_start grow
size() { kn get pvc "$1" -o 'jsonpath={.status.capacity.storage}'; }
has_size() { [ "$(size "$1")" = 2Gi ] || { echo "$1 has $(size "$1")"; return 1; }; }
for i in 0 1 2; do kn patch pvc "data-store-$i" -p '{"spec":{"resources":{"requests":{"storage":"2Gi"}}}}' > /dev/null; done
for i in 0 1 2; do eventually 120 "the claim of store-$i has grown" has_size "data-store-$i"; done

before_template=$(head_commit)
sed -i 's|storage: 1Gi|storage: 2Gi|' "$(deployed)/gitops/base/store/statefulset.yaml"
push "Disks of 2 GiB for stores to come"
refusal() { ka get applications.argoproj.io store -o 'jsonpath={.status.operationState.message}' | grep -oE 'updates to statefulset spec.*|volumeClaimTemplates: .*immutable' || { echo "the application store says nothing of it"; return 1; }; }
anew() { # the set is made anew, around pods that run on
  eventually 300 "Argo CD says that it cannot apply the template" refusal
  kn delete statefulset store --cascade=orphan > /dev/null
  wait_app store 400
  [ "$(pods_and_restarts)" = "$before" ] || die "a pod was touched"
}
began=$(now_ms)
anew
seen "Synced and Healthy $(ms_since "$began") after the template was pushed: the set was deleted without its pods, no pod was touched"
load_clean grow

kn delete pvc data-store-3 --ignore-not-found > /dev/null
rollout scale 4
has_size data-store-3 || die "a new store has a disk of the old size"
seen "a store that was added has $(size data-store-3)"
rollout scale 3
revert_to "$before_template" "Disks of the old size for stores to come"
anew
