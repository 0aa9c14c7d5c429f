# shellcheck shell=bash disable=SC1091,SC2015,SC2154 # sourced by ../run
# A cluster of the first release (its manifests, images and settings of Argo CD) gets the new ones by one push, under load: no request fails and
# no write is lost. Then the steps of docs/operations/upgrade-from-0.1.md: the old settings go, and `make switch` works.
released=52d9217
client_up
store_version=$(current_version store) coordinator_version=$(current_version coordinator)
uninstall
replace_by_release "$released"
parameter environment "$ENVIRONMENT"
start_release
put "$(service_url)" drill/upgrade kept
load_start upgrade

# what a merge gives: the new manifests, the own parameters
cp "$(deployed)/gitops/parameters/parameters.yaml" "$work/parameters.yaml"
rm -r "$(deployed)/gitops"
cp -r gitops "$(deployed)/"
cp "$work/parameters.yaml" "$(deployed)/gitops/parameters/"
set_version store "$store_version"
set_version coordinator "$coordinator_version"
push "The new release"
began=$(now_ms)
fewest_serving 600
wait_services
for pod in store-{0,1,2} coordinator-{0,1,2}; do
  [[ $(pod_field "$pod" '{.spec.containers[0].image}') != *:"$released" ]] || die "$pod runs the first release"
done
seen "Synced and Healthy $(ms_since "$began") after the push; at least $fewest stores served all the time"
eventually 60 "full strength" strong

# the steps of the upgrade guide
follows_current() {
  local path
  path=$(ka get applications.argoproj.io store -o 'jsonpath={.spec.source.path}')
  [ "$path" = gitops/overlays/current/store ] || { echo "it follows $path"; return 1; }
}
templates_without_version() {
  kn get statefulset coordinator store -o 'jsonpath={.items[*].spec.template}' | sed -E 's/,\{"name":"ASHLAR_VERSION","value":"[^"]*"\}//g'
}
all_pods_have_version() {
  local pod
  for pod in store-{0,1,2} coordinator-{0,1,2}; do
    [ -n "$(pod_field "$pod" '{.spec.containers[0].env[?(@.name=="ASHLAR_VERSION")].value}')" ] || { echo "$pod lacks it"; return 1; }
    pod_ready "$pod" || return 1
  done
}
revisions_of() { kn get controllerrevisions -o name | grep -c "/$1-"; } # STATEFULSET
templates=$(templates_without_version)
coordinator_revisions=$(revisions_of coordinator) store_revisions=$(revisions_of store)
sed -n '/^    kubectl/,/^$/p' docs/operations/upgrade-from-0.1.md | sed -n 's/^    //p' > "$work/steps"
follow "$ENVIRONMENT"
without_tokens
parameter environment current
push "Follow gitops/overlays/current"
(cd "$(deployed)" && . "$work/steps" > /dev/null)
left=$(ka get configmap argocd-cm -o yaml | awk '/resource.customizations.health/ {n++} END {print n + 0}')
[ "$left" = 0 ] || die "$left health checks of the first release are left in Argo CD"
left=$(kn get jobs -o name | sed /backup/d)
[ -z "$left" ] || die "left: $left"
eventually 120 "Argo CD follows gitops/overlays/current" follows_current
eventually 600 "every pod is ready with ASHLAR_VERSION" all_pods_have_version
pods=$(pods_and_restarts)
wait_services
[ "$(templates_without_version)" = "$templates" ] || die "the pod templates have changed in more than ASHLAR_VERSION"
[ "$(revisions_of coordinator) $(revisions_of store)" = "$((coordinator_revisions + 1)) $((store_revisions + 1))" ] ||
  die "not exactly one rollout of each StatefulSet: $(kn get controllerrevisions)"
[ "$(pods_and_restarts)" = "$pods" ] || die "a pod has restarted a second time"
for pod in store-{0,1,2} coordinator-{0,1,2}; do
  restarts=$(pod_field "$pod" '{.status.containerStatuses[0].restartCount}')
  [ "$restarts" = 0 ] || die "the restart count of $pod is '$restarts' after the switch"
done
load_clean upgrade
reads "$(service_url)" drill/upgrade kept
seen "the settings and Jobs of the first release are gone; one rollout has added ASHLAR_VERSION, and no container has crashed"
