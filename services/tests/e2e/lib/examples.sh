# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run and ../demo
# ENVIRONMENT=overlays/NAME: a fork with the four overlays of gitops/README.md, and one Application that follows one of
# them. It is installed as their READMEs say.

overlay_folder() { echo "gitops/$ENVIRONMENT"; }
set_version() { edit kustomization.yaml "\|{name: ashlar/$1,|s|newTag: '.*'|newTag: '$2'|"; }
current_version() { sed -n "s|.*{name: ashlar/$1,.*newTag: '\(.*\)'.*|\1|p" "$(overlay_file kustomization.yaml)"; }
set_replicas() { edit kustomization.yaml "s|{name: $1, count: [0-9]*|{name: $1, count: $2|"; }
current_replicas() { sed -n "s|.*{name: $1, count: \([0-9]*\).*|\1|p" "$(overlay_file kustomization.yaml)"; }
set_partition() { edit parameters.env "s/^partition=.*/partition=$2/"; } # store NUMBER
add_keyspace() { OVERLAY=$(deployed)/$(overlay_folder) bin/keyspace "$@"; } # NAME QUOTA [RATE RETENTION]

add_patch() { printf -- '---\n%s\n' "$1" >> "$(overlay_file settings.yaml)"; } # YAML
patch_store_container() { # 'FIELD: VALUE'
  add_patch "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: store}, spec: {template: {spec: {containers: [{name: store, $1}]}}}}"
}

add_component() { # SERVICE NAME: of gitops/production, or else of gitops/components; it reaches both services
  local folder=components
  [ ! -d "gitops/production/$2" ] || folder=production
  grep -q "^  - .*/$folder/$2\$" "$(overlay_file kustomization.yaml)" || edit kustomization.yaml "s|^components:.*|&\n  - ../../$folder/$2|"
}

switch_mode() { # stopped, recovery, or $ENVIRONMENT
  local to=${1#overlays/}
  rollout switch "${to/production/automatic}"
}

fill_in() { # NAME
  local ENVIRONMENT=overlays/$1 said
  said=$(cd "$(deployed)" && REPO_URL=$GIT_URL TAG=$built_version gitops/production/make-overlay "$(overlay_folder)" "$REGISTRY" --trial 2>&1) ||
    die "$said"
  # With it, the pod of a lost or cordoned node stays Pending on three nodes, as the drills of such faults expect.
  [ -z "${SEPARATE_NODES:-}" ] || add_component store separate-nodes
  prepare_automatic
  [ -z "${PICTURES:-}" ] || without_tokens # a headless browser cannot enter a token
}

without_tokens() {
  local service
  for service in store coordinator; do
    add_patch "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: $service},
  spec: {template: {spec: {containers: [{name: $service, env: [{name: ASHLAR_AUTH, value: 'off'}]}]}}}}"
  done
}

deploy_up() {
  local name
  new_repository "$(deployed)" "$GIT_PUSH_URL"
  cp -r gitops bin "$(deployed)/"
  for name in rolling partitioned recovery production; do fill_in "$name"; done
  [ -z "${on_kind:-}" ] || without_policies
  push "Install Ashlar"
  [ -n "${uninstalled:-}" ] || start_cluster
}

start_cluster() {
  deploy_began=$(now_ms)
  k apply --server-side -k "$(overlay_file bootstrap)" > /dev/null
  install_tokens
  uninstalled=''
}

# Every installation of a run gets the same tokens.
install_tokens() {
  if [ ! -d "$work/auth" ]; then
    gitops/components/auth/make-tokens "$work/auth" admin:admin 2> "$work/tokens" | sh > /dev/null
  elif ! kn get secret ashlar-auth > /dev/null 2>&1; then
    gitops/components/auth/make-tokens --restore "$work/auth" 2> /dev/null | sh > /dev/null
  fi
  admin_token=$(sed -n 's/^admin: //p' "$work/tokens")
  client_up
  feed_client 'cat > /tmp/curlrc' <<< "header = \"Authorization: Bearer $admin_token\""
}

# For drills that install Ashlar in another way: removes the installation of Argo CD, with its data.
uninstall() {
  [ -z "${uninstalled:-}" ] || return 0
  remove_cluster
  uninstalled=1
}

reinstall() {
  start_cluster
  wait_services
}

# Gives an overlay the versions and replicas that run, and points the Application at it. Returns when Argo CD has compared
# the cluster with that overlay, so that its status is no longer that of the previous one.
move_to() { # NAME [PARAMETER=VALUE]
  local from=$ENVIRONMENT service
  [ "$from" != "overlays/$1" ] || return 0
  ENVIRONMENT=overlays/$1
  for service in store coordinator; do
    set_version $service "$(ENVIRONMENT=$from current_version $service)"
    set_replicas $service "$(ENVIRONMENT=$from current_replicas $service)"
  done
  [ -z "${2:-}" ] || echo "$2" >> "$(overlay_file parameters.env)"
  git -C "$(deployed)" diff --quiet || push "Continue in $ENVIRONMENT"
  printf '$ kubectl apply --server-side -k %s/bootstrap\n\n' "$(overlay_folder)"
  k apply --server-side -k "$(overlay_file bootstrap)" > /dev/null
  eventually 120 "Argo CD follows $ENVIRONMENT" follows_overlay
}

follows_overlay() {
  ka get applications.argoproj.io "$namespace" -o 'jsonpath={.status.sync.comparedTo.source.path}' | grep -x "$(overlay_folder)"
}
