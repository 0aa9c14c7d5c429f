# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The deployed repository: gitops/ of this checkout with its parameters filled in, changed by commits alone.

deployed() { echo "$work/deployed"; }

# Where version and replicas are stated, and where `partitioned` and `recovery` are. The drill upgrade changes both.
stated=overlays/rolling strategies=environments
folder_of() { case $1 in rolling | stopped) echo "overlays/$1" ;; *) echo "$strategies/$1" ;; esac; } # ENVIRONMENT

# rollout_file SERVICE: it exists where the environment has a partition
rollout_file() { echo "$(deployed)/gitops/$(folder_of "$ENVIRONMENT")/$1/rollout.yaml"; }

needs_partition() { [[ $ENVIRONMENT == *partitioned ]] || die "run this drill with ENVIRONMENT=overlays/partitioned or partitioned"; }

push() { # MESSAGE: commits what was changed in the deployed repository and pushes it
  git -C "$(deployed)" add -A
  git -C "$(deployed)" commit -q -m "$1"
  git -C "$(deployed)" push -q origin HEAD:main
}

head_commit() { git -C "$(deployed)" rev-parse HEAD; }

parameter() { # NAME VALUE
  sed -i "s|^  $1: .*|  $1: $2|" "$(deployed)/gitops/parameters/parameters.yaml"
}

new_repository() { # FOLDER URL
  git init -q -b main "$1"
  git -C "$1" config user.name e2e
  git -C "$1" config user.email e2e@localhost
  git -C "$1" config commit.gpgSign false
  git -C "$1" remote add origin "$2"
  # a repository that was used before goes on from where it is
  if git -C "$1" fetch -q origin main 2> /dev/null; then git -C "$1" reset -q --soft FETCH_HEAD; fi
}

# The first sync: what an operator does once.
deploy_up() {
  new_repository "$(deployed)" "$GIT_PUSH_URL"
  cp -r gitops "$(deployed)/"
  parameter registry "$REGISTRY"
  parameter repoURL "$GIT_URL"
  set_version store "$built_version"
  set_version coordinator "$built_version"
  follow "$ENVIRONMENT"
  if [ "$ENVIRONMENT" = automatic ]; then install_automatic; else without_tokens; fi
  [ -z "${on_kind:-}" ] || without_policies
  push "Deploy $(git rev-parse --short HEAD)" || die "nothing to push to $GIT_PUSH_URL"
  deploy_began=$(now_ms)
  [ -n "${uninstalled:-}" ] || k apply --server-side -k "$(deployed)/gitops/bootstrap" > /dev/null
}

# follow ENVIRONMENT: as `make switch` edits it; in the deployed repository, not yet committed
follow() {
  local service path
  path=$(folder_of "$1")
  case $path in overlays/*) path=../../$1 ;; *) path=../../../$path ;; esac
  for service in coordinator store; do
    sed -i "s|^  - \.\./.*/$service\$|  - $path/$service|" "$(deployed)/gitops/overlays/current/$service/kustomization.yaml"
  done
}

# Drills that need tokens bring them (access-on).
without_tokens() { sed -i 's|components/auth$|components/open|' "$(deployed)"/gitops/overlays/current/*/kustomization.yaml; }

# switch_environment NAME: a commit; back when all of it is Synced and Healthy
switch_environment() {
  follow "$1"
  push "Environment $1"
  wait_app coordinator 600
  wait_app store 600
}

no_pods() { prints_nothing kn get pods -l app.kubernetes.io/part-of=ashlar -o name; }

delete_data_claims() {
  local claims
  mapfile -t claims < <(kn get pvc -o name | grep -E '/data-(store|coordinator)-[0-9]+$')
  kn delete "${claims[@]}" > /dev/null
}

# Kubernetes looks at a namespace again only after half of its pods' grace period: so they go first.
delete_namespace() {
  kn delete statefulsets --all --cascade=foreground > /dev/null
  eventually 240 "all pods are gone" no_pods
  k delete namespace "$namespace" > /dev/null
}

# For drills that install Ashlar in another way: removes the installation of Argo CD, with its data.
uninstall() {
  [ -z "${uninstalled:-}" ] || return 0
  ka delete applications.argoproj.io ashlar store coordinator > /dev/null
  delete_namespace
  uninstalled=1
}

reinstall() {
  [ -z "$admin_token" ] || install_tokens
  k apply --server-side -k "$(deployed)/gitops/bootstrap" > /dev/null
  eventually 300 "the application store is there" ka get applications.argoproj.io store -o name
  wait_services
  uninstalled=''
}

uninstalls() { grep -qsx uninstall "services/tests/e2e/drills/$1.sh"; } # DRILL
next_drill_uninstalls() { uninstalls "${next_drill:-}"; }

# set_version SERVICE TAG: in the deployed repository, not yet committed
set_version() {
  sed -i "s|\(image: ashlar/$1\):.*|\1:$2|" "$(deployed)/gitops/$stated/$1/version.yaml"
}

current_version() {
  sed -n "s|.*image: ashlar/$1:||p" "$(deployed)/gitops/$stated/$1/version.yaml"
}

# Sets `new` to a tag that this run has not used: the next patch version. In a registry that outlasts the run it gets a
# suffix, so that it never takes the tag of a real release.
versions_made=0
next_version() {
  local plain=${built_version%%-*}
  versions_made=$((versions_made + 1))
  new=${plain%.*}.$((${plain##*.} + versions_made))
  [ -n "$own_cluster${on_kind:-}" ] || new+=-drill
}

# set_partition SERVICE N: pods with ordinal N and above are updated; in the deployed repository, not yet committed
set_partition() {
  local file
  file=$(rollout_file "$1")
  [ -f "$file" ] || die "environment $ENVIRONMENT has no rollout.yaml: run this drill with ENVIRONMENT=partitioned"
  sed -i "s|partition: .*|partition: $2|" "$file"
}

# add_component SERVICE NAME: to overlays/current, in the deployed repository, not yet committed; one that is in use stays
add_component() {
  local file
  file=$(deployed)/gitops/overlays/current/$1/kustomization.yaml
  grep -q "/components/$2\$" "$file" "$(deployed)/gitops/$(folder_of "$ENVIRONMENT")/$1/kustomization.yaml" && return 0
  echo "  - ../../../components/$2" >> "$file"
}

# In the deployed repository, not yet committed.
set_replicas() { sed -i "s/replicas: .*/replicas: $2/" "$(deployed)/gitops/$stated/$1/replicas.yaml"; } # SERVICE NUMBER
patch_store_container() { echo "          $1" >> "$(deployed)/gitops/$stated/store/version.yaml"; } # 'FIELD: VALUE'
add_keyspace() { # NAME QUOTA
  add_component store etcd
  add_component store keyspaces
  "$(deployed)/bin/keyspace" "$@"
}

# revert_to COMMIT MESSAGE: pushes a commit that has the tree of an earlier one
revert_to() {
  git -C "$(deployed)" read-tree -u --reset "$1"
  push "$2"
}

# The rollout commands as their user runs them, in the deployed repository.
rollout() { (cd "$(deployed)" && "$repository/bin/rollout" "$@") 2>&1; }

all_stores_run() { # TAG
  local i
  for i in 0 1 2; do
    [[ $(pod_field "store-$i" '{.spec.containers[0].image}') == *:$1 ]] || die "store-$i does not run $1"
  done
}

on_version() { # ORDINALS VERSION: these pods are ready and run it
  local i
  [ -n "$1" ] || { echo "no store is named"; return 1; }
  for i in $1; do
    [[ $(pod_field "store-$i" '{.spec.containers[0].image}') == *:$2 ]] || { echo "store-$i runs $(pod_field "store-$i" '{.spec.containers[0].image}')"; return 1; }
    pod_ready "store-$i" || return 1
  done
}

# `release` restarts store-2 alone, and each `promote` one pod more. A second release meanwhile is refused.
release_by_hand() { # OLD NEW
  local old=$1 new=$2 partition began refused
  for partition in 2 1 0; do
    began=$(now_ms)
    if [ "$partition" = 2 ]; then
      rollout release "$new"
      ! refused=$(rollout release "$new-other") || die "a second release was not refused"
      seen "a second release meanwhile: ${refused#rollout: }"
    else
      rollout promote
    fi
    eventually 120 "ordinals from $partition run $new" on_version "$(seq -s ' ' "$partition" 2)" "$new"
    [ "$partition" = 0 ] || on_version "$(seq -s ' ' 0 $((partition - 1)))" "$old" || die "a pod below partition $partition was touched"
    seen "partition $partition: Synced and Healthy $(ms_since "$began") after the command, pods below it still run $old"
  done
}

roll_back_by_hand() { # OLD
  local old=$1 began
  began=$(now_ms)
  rollout rollback
  on_version "0 1 2" "$old" || die "the rollback left a pod behind"
  seen "rolled back: all on $old again $(ms_since "$began") after the command"
}

# An automatic release of a bad version: it is reverted for this reason, and only store-2 has ever run it.
release_is_reverted() { # TAG REASON-PATTERN
  local old others began reason
  old=$(current_version store) others=$(pod_field store-0 '{.metadata.uid}')$(pod_field store-1 '{.metadata.uid}') began=$(now_ms)
  ! AUTO=1 SOAK=60 rollout release "$1" || die "$1 was not reverted"
  reason=$(git -C "$(deployed)" log -1 --format=%b origin/main | sed -n 1p)
  [[ $reason =~ $2 ]] || die "the newest commit has another reason: $reason"
  wait_app store 300
  all_stores_run "$old"
  [ "$(pod_field store-0 '{.metadata.uid}')$(pod_field store-1 '{.metadata.uid}')" = "$others" ] || die "another store was restarted"
  seen "all stores on $old again $(ms_since "$began") after the command. $reason"
}

# Builds the images of an earlier commit in $work/release-COMMIT, with that commit as their tag. IMAGES=ready takes
# native ones that the test cluster's registry has.
release_images() { # COMMIT [NATIVE]
  local built source=$work/release-$1
  if [[ -n ${2:-} && ${IMAGES:-} == ready ]] && has_image store "$1" && has_image coordinator "$1"; then return; fi
  built=$(bin/build-release "$1" ${2:+--native})
  # In a copy, because the build of the images replaces the jars that other tests start.
  [ -d "$source" ] || cp -a "$built" "$source"
  MAVEN_OPTS="-Dmaven.compiler.useIncrementalCompilation=false ${MAVEN_OPTS:-}" \
    make -s -C "$source" images REGISTRY="${PUSH_REGISTRY:-$REGISTRY}" PLAIN_HTTP="${PLAIN_HTTP:-false}" TAG="$1" NATIVE="${2:-}" \
    ${BASE_JVM_IMAGE:+BASE_JVM_IMAGE="$BASE_JVM_IMAGE"} ${BASE_NATIVE_IMAGE:+BASE_NATIVE_IMAGE="$BASE_NATIVE_IMAGE"} \
    > "$work/released" 2>&1 || die "no images of $1: $(tail -3 "$work/released")"
}

has_image() { [[ $(curl -fs -m 10 "http://$REGISTRY/v2/ashlar/$1/tags/list") == *"\"$2\""* ]]; } # SERVICE TAG

# Builds those images. The deployed repository gets a commit with the manifests of that release, and then the parameters,
# not yet committed.
replace_by_release() { # COMMIT
  release_images "$1"
  rm -r "$(deployed)/gitops"
  git archive "$1" gitops | tar x -C "$(deployed)"
  push "The manifests of $1"
  # An installation that began on `partitioned` of 0.1.0 stays with that folder.
  stated=overlays/rolling strategies=environments
  [ "$ENVIRONMENT" = rolling ] || [ -d "$(deployed)/gitops/environments" ] || stated=overlays/$ENVIRONMENT strategies=overlays
  parameter registry "$REGISTRY"
  parameter repoURL "$GIT_URL"
  set_version store "$1"
  set_version coordinator "$1"
}

start_release() {
  push "Deploy the earlier release"
  k apply --server-side --force-conflicts -k "$(deployed)/gitops/bootstrap" > /dev/null
  uninstalled=''
  eventually 300 "the application store is there" ka get applications.argoproj.io store -o name
  wait_services
}
