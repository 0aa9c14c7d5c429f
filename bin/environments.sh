# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# The functions that bin/rollout lists for an installation, for the environments of gitops/ or of clusters/CLUSTER.
#
# An installation states its version, replicas and settings in overlays/rolling, and the folders of environments/ add a
# strategy to that. An installation that ran `partitioned` with release 0.1.0 states them in overlays/partitioned, and
# stays with that folder and overlays/recovery. A FOLDER has one overlay for each service.

tree=${CLUSTER:+clusters/$CLUSTER}
tree=${tree:-gitops}
[ -d "$tree/overlays" ] || die "there is no $tree here: bin/cluster makes one; there are: gitops $(compgen -G 'clusters/*' | tr '\n' ' ')"
namespace=${NAMESPACE:-$(yaml_first "$tree/overlays/rolling/store/kustomization.yaml" namespace)}
namespace=${namespace:-ashlar}
argocd=$(yaml_first "$tree/bootstrap/kustomization.yaml" namespace)
installation_file=$tree/parameters/parameters.yaml
recovery_list=$tree/overlays/current/store/kustomization.yaml
recovery_request=$tree/overlays/current/store/recover/kustomization.yaml
recovery_restore=$tree/components/restore/restore.yaml
recovery_files=("$recovery_list" "$recovery_request" "$recovery_restore")
claim_advice="components/backup in $recovery_list creates it, as does WAIT=0 $make switch TO=partitioned"

tree_parameter() { yaml_first "$installation_file" "$1"; }

# Folders

environments() {
  local folder
  for folder in "$tree"/{overlays,environments}/*/; do
    folder=${folder%/}
    [ ! -d "$folder/store" ] || echo "${folder##*/}"
  done | sort -u | grep -vx current | tr '\n' ' '
}

running_folder() {
  local named overlay
  named=$(tree_parameter environment)
  [ "${named:-current}" = current ] || { echo "$tree/overlays/$named"; return; }
  overlay=$(built_on "$tree/overlays/current/$service")
  [ -n "$overlay" ] || die "$tree/overlays/current/$service/kustomization.yaml names no environment, such as ../../rolling/$service"
  echo "${overlay%/*}"
}

# The folder that runs, or the one that ran before `stopped`. Prints `stopped` when the history has no other.
last_started_folder() {
  local current=$tree/overlays/current/$service commit overlay
  [ "${running##*/}" = stopped ] || { echo "$running"; return; }
  for commit in $(git log --first-parent --format=%H -- "$current/kustomization.yaml"); do
    git show "$commit:$current/kustomization.yaml" > "$scratch/earlier" 2> /dev/null || continue
    overlay=$(built_on "$current" "$scratch/earlier")
    case $overlay in '' | */stopped/*) ;; *) echo "${overlay%/*}"; return ;; esac
  done
  echo "$running"
}

folder_of() { # ENVIRONMENT
  local from
  from=$(last_started_folder)
  if [ "$1" = automatic ]; then # it has no folder of release 0.1.0
    echo "$tree/environments/$1"
  elif [ -d "$tree/environments/$1" ] && [ "$(tree_parameter environment)" = current ] &&
    [ "$(stated_in "$from/$service" version.yaml)" = "$tree/overlays/rolling/$service/version.yaml" ]; then
    echo "$tree/environments/$1"
  else
    echo "$tree/overlays/$1"
  fi
}

# What is stated for the service

# Sets `running`, and the `folder` and `environment` that the command acts on.
locate() { # COMMAND
  running=$(running_folder) || exit
  folder=$running
  if [ -n "${ENVIRONMENT:-}" ] && [ "$ENVIRONMENT" != current ]; then
    folder=$(folder_of "$ENVIRONMENT") || exit
  elif [ "$1" = rollback ]; then
    folder=$(last_started_folder) || exit
  fi
  environment=${folder##*/} running_environment=${running##*/}
}

# Reads what `folder` states for the service. A file that the folder does not have leaves its variables empty.
load() {
  local reference
  overlay=$folder/$service
  version_file=$(stated_in "$overlay" version.yaml) replicas_file=$(stated_in "$overlay" replicas.yaml)
  rollout_file=$(stated_in "$overlay" rollout.yaml)
  image='' version='' replicas='' partition=0
  [ -n "$version_file" ] || return 0
  reference=$(yaml_get "$version_file" image "$(image_of "$service")") || exit
  image=${reference%%[:@]*} # without the registry
  version=${reference#"$image"}
  version=${version#:}
  replicas=$(yaml_get "$replicas_file" replicas "$NUMBER") || exit
  [ -z "$rollout_file" ] || partition=$(yaml_get "$rollout_file" partition "$NUMBER") || exit
}

is_running() { [ "$folder" = "$running" ]; }
is_automatic() { [[ $environment == automatic && $service == store ]]; }
environment_file() { echo "$tree/overlays/current/$service/kustomization.yaml"; }
rollout_settings() { echo "$overlay/automatic.yaml"; }
image_registry() { tree_parameter registry; }

usual_environment() {
  local started
  started=$(last_started_folder)
  case $started in */automatic | */rolling) echo "${started##*/}" ;; *) echo partitioned ;; esac
}

application() { # that of the service
  local name
  name=$(yaml_first "$tree/apps/current/$service.yaml" name)
  echo "${name:-$service}"
}

application_is_ours() { :; } # it follows overlays/current, whatever the environment

# The components of the stores that run, in the order in which Kustomize applies them.
applied_components() {
  local top=$tree/overlays/current overlay all=''
  [ "$(tree_parameter environment)" = current ] || top=$running
  while read -r overlay; do all="$(components_of "$overlay" | tr '\n' ' ')$all"; done < <(layers "$top/store")
  echo "$all"
}

# Components that patch the backup render without an error when there is none to patch.
warn_of_missing_backup() {
  local applied name list=$tree/overlays/current/store/kustomization.yaml
  [ "$environment" != stopped ] || return 0
  applied=" $(applied_components)"
  if [[ $applied != *' backup '* ]]; then
    say "warning: this installation makes no nightly backup. Add ../../../components/backup to $list, as the first component"
    return
  fi
  for name in auth auth/prepare tls openshift storage-class backup/s3 backup/identity; do
    [[ "${applied% backup *} " != *" $name "* ]] ||
      say "warning: components/$name does not reach the nightly backup. List it after components/backup in $list"
  done
}

# Edits

refuse_edits() {
  [ -n "$version_file" ] || die "no version is rolled out in '$overlay': set ENVIRONMENT to one of: $(environments)"
  [ "$version_file" != "$(stated_in "$running/$service" version.yaml)" ] || [ "$rollout_file" = "$(stated_in "$running/$service" rollout.yaml)" ] ||
    die "$environment shares $version_file with ${running##*/}, which runs: leave out ENVIRONMENT, or $make switch TO=$environment first"
}

set_version() { yaml_set "$version_file" image "$(image_of "$service")" "$image:$1" && version=$1; }
set_replicas() { yaml_set "$replicas_file" replicas "$NUMBER" "$1" && replicas=$1; }
set_partition() { [ -z "$rollout_file" ] || { yaml_set "$rollout_file" partition "$NUMBER" "$1" && partition=$1; }; }
restore_version() { git restore --source="$1" --worktree -- "$version_file"; }

# The history: each takes a COMMIT

image_at() { value_at "$1" "$version_file" image "$(image_of "$service")"; }
partition_at() { value_at "$1" "$rollout_file" partition "$NUMBER"; }
was_automatic() { [ -n "$(value_at "$1" "$(environment_file)" - '/automatic/store/?$')" ]; }

# The history of a fork begins with the commits of Ashlar itself, whose tag this installation never ran.
is_before_installation() { # COMMIT
  local example=https://git.example/you/ashlar.git
  [[ $(value_at "$1" "$installation_file" repoURL .) == "$example" && $(tree_parameter repoURL) != "$example" ]]
}

# Point-in-time recovery

refuse_recovery() {
  require_current
  [ -f "$tree/components/recover/recover.yaml" ] ||
    die "$tree lacks components/recover: take it from this version of Ashlar (bin/cluster does that); nothing was changed"
  [ "${running##*/}" != rolling ] || [[ " $(applied_components)" == *" backup "* ]] ||
    die "the environment rolling has no claim for backups: $claim_advice; nothing was changed"
  refuse_restore_without_tls
  refuse_missing_zones "$(folder_of recovery)"
}

# The restore would fail only after the disks are deleted.
refuse_restore_without_tls() {
  local overlay used
  used=$({ layers "$tree/overlays/current/store"; echo "$tree/overlays/recovery/store"; } |
    while read -r overlay; do components_of "$overlay"; done)
  ! grep -qx tls <<< "$used" || grep -qx restore/tls <<< "$used" ||
    die "the restore needs components/restore/tls in $recovery_list: add it, commit and push; nothing was changed"
}

# What the committed Job recovers; nothing without one.
recovery_target() { [ ! -f "$recovery_request" ] || tr -d '\r' < "$recovery_request" | sed -n 's/^# Target: //p'; }
recovery_job() { yaml_get "$recovery_request" value '^recover-'; }

# The image is written out, since the environment `stopped` has no version and a Job cannot be changed.
recovery_image() {
  local started reference
  started=$(last_started_folder) || exit
  reference=$(stated_in "$started/store" version.yaml)
  reference=$(yaml_get "${reference:-$tree/overlays/rolling/store/version.yaml}" image "$(image_of store)") || exit
  echo "$(tree_parameter registry)/$reference"
}

recovery_has_image() { grep -qF "'$(recovery_image)'" "$recovery_request"; }

request_recovery() { # TIME TIMELINE EXCLUDE DISK TARGET
  local id file image timeline='' exclude=''
  image=$(recovery_image) || exit
  [ -z "$2" ] || timeline="--timeline, '$2', "
  [ -z "$3" ] || exclude="--exclude-keyspaces, '$3', "
  id=$(date -u +%Y%m%d-%H%M%S)-$RANDOM
  file=/backup/point-in-time-$id.backup
  editing=("$recovery_list" "$recovery_restore")
  yaml_set "$recovery_restore" - '^/backup' "$file" || exit
  # As the first component, so that those for the cloud identity and OpenShift patch its Job.
  [ -f "$recovery_request" ] || list_component "$recovery_list" ./recover
  mkdir -p "${recovery_request%/*}"
  cat > "$recovery_request" << END
# Written by \`make recover\`. \`make switch\` removes it at the end of the recovery.
# Target: $5
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../../../../components/recover
patches:
  - target: {kind: Job, name: recover}
    patch: |
      - {op: replace, path: /metadata/name, value: recover-$id}
      - {op: replace, path: /spec/template/spec/containers/0/image, value: '$image'}
      - op: replace
        path: /spec/template/spec/containers/0/args
        value: [recover, --job, --at, '$1', $timeline$exclude$file]
END
  [ -z "$4" ] || cat >> "$recovery_request" << END
      - {op: add, path: /spec/template/spec/containers/0/resources/requests/ephemeral-storage, value: $4}
END
  git add -- "$recovery_request"
  commit "Recover the state of $1" '' "recover $1" "${recovery_files[@]}"
}

# Edits the files back; the caller commits them.
withdraw_recovery() {
  editing=("${recovery_files[@]}")
  yaml_set "$recovery_restore" - '^/backup' /backup || exit
  unlist_component "$recovery_list" '^[.]/recover$' || exit
  rm -r "${recovery_request%/*}"
}

steps_after_recovery() {
  cat << END
rollout: the backup is verified. These steps replace the cluster with it, and discard all later writes:
  $make switch TO=stopped
  $(claim_deletion)
  $make switch TO=recovery
  $make switch TO=$(usual_environment)
Stop the clients first: the restore refuses a cluster with keys. If a canary is running, $make rollback after the first step.
To keep the cluster as it is, run only the last step.
END
}

# Whole commands, and the reasons against a switch

overlay_command() { die "$1 needs a production overlay: set OVERLAY=FOLDER; nothing was changed"; }

# Both services go over together, in one commit. The path that Argo CD follows stays, so a sync that is being retried goes over, too.
switch() { # ENVIRONMENT
  local to=${1:-} from target recovered withdraws='' files=("$tree"/overlays/current/{coordinator,store}/kustomization.yaml)
  [[ " $(environments) " == *" $to "* ]] || die "no environment '$to': $make switch TO=... takes one of: $(environments)"
  require_current
  recovered=$(recovery_target)
  # The name of its file must not outlive a recovery: the next restore would take that file, and not the newest backup.
  [[ -z $recovered || $to =~ ^(stopped|recovery)$ ]] || { withdraws=1; files+=("${recovery_files[@]}"); }
  begin "${files[@]}"
  [ -z "$recovered" ] || [ "$to" != recovery ] || say "the restore takes the recovery of $recovered"
  if [ "${running##*/}" = "$to" ]; then
    say "the environment already is $to"
    target=$running
    if [ -n "$withdraws" ]; then
      withdraw_recovery
      commit "Withdraw the recovery of $recovered" '' 'recover withdrawn' "${recovery_files[@]}"
    fi
  else
    target=$(folder_of "$to") || exit
    [ "$to" != automatic ] || refuse_automatic
    [[ $to =~ ^(stopped|automatic)$ || $(last_started_folder) != */automatic ]] || refuse_rejected_revision "$to"
    if [ "$to" != stopped ]; then
      from=$(last_started_folder) || exit
      refuse_differences "$from" "$target"
      refuse_missing_zones "$target"
    fi
    [ -z "$withdraws" ] || withdraw_recovery
    editing=("${files[@]}")
    follow "$target"
    commit "Switch to $to" '' "switch $to" "${files[@]}"
  fi
  folder=$target environment=$to again="$make switch TO=$to again, which only waits"
  warn_of_missing_backup
  [ "$to" != stopped ] || warn_before_restore
  for service in coordinator store; do
    load
    await
  done
}

require_current() {
  [ "$(tree_parameter environment)" = current ] ||
    die "Argo CD follows environment '$(tree_parameter environment)' of $tree/parameters/parameters.yaml: docs/operations/upgrade-from-0.1.md says how to switch to 'current'"
}

follow() { # FOLDER: edits overlays/current
  local each path=../../../${1#"$tree"/}
  for each in coordinator store; do
    yaml_set "$tree/overlays/current/$each/kustomization.yaml" - "^[.][.]/.*/$each/?\$" "${path/..\/overlays\//}/$each" || exit
  done
}

# Other coordinators would never lower the partition, and the probes need a keyspace.
refuse_automatic() {
  local pods pod format
  grep -qF ashlar.dev/rollout "$tree/apps/current/store.yaml" ||
    die "Argo CD would undo each step: copy ignoreDifferences of gitops/apps/current/store.yaml to $tree/apps/current/store.yaml; nothing was changed"
  grep -qF ashlar.dev/stopped "$tree/overlays/stopped/store/replicas.yaml" ||
    die "no store would start after a stop: copy gitops/overlays/stopped/store/replicas.yaml to $tree/overlays/stopped/store; nothing was changed"
  [ -z "$force" ] || return 0
  pods=$(kube -n "$namespace" get pods -l app.kubernetes.io/name=coordinator -o 'jsonpath={.items[*].metadata.name}') ||
    die "kubectl cannot read the coordinators, whose version automatic depends on: set KUBECONFIG, or FORCE=1; nothing was changed"
  if [ -z "$pods" ] && grep -Eq 'coordinator:0\.[123]\.0' "$tree/overlays/rolling/coordinator/version.yaml"; then
    die "automatic needs coordinators of 0.4.0 or later, and $tree/overlays/rolling/coordinator/version.yaml names older ones; nothing was changed"
  fi
  for pod in $pods; do
    metrics_of "$pod" > "$scratch/read"
    [ -s "$scratch/read" ] || die "cannot read the metrics of $pod: try again when it runs, or set FORCE=1; nothing was changed"
    format=$(sed -n 's/^ashlar_cluster_data_format \([0-9]*\).*/\1/p' "$scratch/metrics")
    [ -n "$format" ] ||
      die "automatic needs coordinators of 0.4.0 or later, and $pod is older: $make release SERVICE=coordinator VERSION=... comes first; nothing was changed"
    [ "$format" -ge 4 ] || die "automatic needs data format 4, and $pod reports $format: ashlar finalize comes first; nothing was changed"
  done
  stop_forwards
}

# Ends the command when a switch would change more than the strategy.
refuse_differences() { # FROM TO: folders
  local each rollout partition
  [ "$1" != "$2" ] || return 0
  if [ "${1##*/}" = stopped ]; then
    say "the history does not tell what ran before the stop: comparing rolling with partitioned"
    refuse_other_installation "$tree/overlays/rolling" "$tree/overlays/partitioned"
    return
  fi
  for each in coordinator store; do
    rollout=$(stated_in "$1/$each" rollout.yaml)
    if [ -z "$rollout" ] || [ "$rollout" = "$(stated_in "$2/$each" rollout.yaml)" ]; then continue; fi
    partition=$(yaml_get "$rollout" partition "$NUMBER") || exit
    [ "$partition" = 0 ] ||
      die "a release is in progress: $each is at partition $partition. $make promote SERVICE=$each or $make rollback SERVICE=$each comes first"
  done
  [[ $2 != "$tree"/environments/* || $2 == */automatic ]] || refuse_misplaced_components "$2"
  refuse_other_installation "$1" "$2"
}

refuse_other_installation() { # FROM TO
  local each dirty differences=''
  dirty=$(git status --porcelain -- "$1" "$2" "$tree/overlays/rolling" | tr '\n' ';')
  [ -z "$dirty" ] || die "changes are not committed: $dirty commit or discard them first"
  if ! command -v kubectl > /dev/null; then
    [ "$(stated_in "$1/store" version.yaml)" != "$(stated_in "$2/store" version.yaml)" ] || return 0
    die "kubectl is needed to compare $1 with $2; nothing was changed"
  fi
  for each in coordinator store; do
    installation "$1/$each" > "$scratch/from" || die "$1/$each does not render; nothing was changed"
    installation "$2/$each" > "$scratch/to" || die "$2/$each does not render; nothing was changed"
    differences+=$(diff -U 2 -L "$1/$each" -L "$2/$each" "$scratch/from" "$scratch/to" || [ $? = 1 ])$'\n' ||
      die "diff has failed, so $1 and $2 cannot be compared; nothing was changed"
  done
  [ -n "${differences//$'\n'/}" ] || return 0
  printf %s "$differences" >&2
  die "$1 and $2 differ in more than the strategy, as shown above; nothing was changed." \
    "Make them equal, commit and push, then switch again. To accept the difference, name $2 in $tree/overlays/current by hand"
}

# What an overlay renders, without what an environment may change: partition, spread over zones, backup and restore, and
# the settings and rights of the automatic rollout.
installation() { # OVERLAY
  kubectl kustomize "$1" | awk '
    function flush() { if (!strategy) printf "%s---\n", object; object = ""; strategy = 0 }
    /^---$/ { flush(); next }
    /^  name: (backup|store-backup|restore|rollout|rollout-metrics)$/ { strategy = 1 }
    /^  annotations:$|^    ashlar.dev.(rollout[-a-z]*|disk-size):|^      automountServiceAccountToken:/ { next }
    /- name: ASHLAR_AUTOMATIC_ROLLOUT$/ { getline; next }
    { match($0, /^ *(- )?/) }
    skipped && RLENGTH > skipped { next }
    { skipped = 0 }
    /^ +(topologySpreadConstraints|updateStrategy):$/ { skipped = RLENGTH; next }
    # Only `rolling` writes this default out.
    /- name: ASHLAR_EXPECT_STORES$/ { name = $0; getline; if ($2 == "\"3\"") next; object = object name "\n" }
    { object = object $0 "\n" }
    END { flush() }'
}

# A component reaches the Jobs of an environment only from overlays/current, which stands above it.
refuse_misplaced_components() { # TO: a folder of environments/
  local each name old below used
  for each in coordinator store; do
    for below in "$tree"/overlays/{rolling,current}/"$each"; do
      for name in $(components_of "$below"); do
        case $below:$name in
          *:zone-spread | */rolling/*:backup) die "$1 brings components/$name itself: take it out of $below, commit and push, then switch again; nothing was changed" ;;
          */rolling/store:auth* | */rolling/store:tls | */rolling/store:openshift | */rolling/store:storage-class)
            die "components/$name would not reach the backup: move it from $below to $tree/overlays/current/store, commit and push, then switch again; nothing was changed"
            ;;
        esac
      done
    done
  done
  used=$(layers "$1/store" | while read -r below; do components_of "$below"; done; components_of "$tree/overlays/current/store")
  old=$tree/overlays/${1##*/}/store
  for name in $(components_of "$old"); do
    [[ $name != backup/* && $name != restore/* ]] || grep -qxF "$name" <<< "$used" ||
      die "$old names components/$name, but this installation does not use that folder: name it in $tree/overlays/current/store, commit and push, then switch again; nothing was changed"
  done
}

# Prints why the pods of a folder would stay Pending, or nothing.
missing_zones() { # FOLDER
  local nodes overlay label=topology.kubernetes.io/zone
  [[ $(layers "$1/store" | while read -r overlay; do components_of "$overlay"; done) == *zone-spread* ]] || return 0
  if ! nodes=$(kube get nodes --request-timeout=10s -o "jsonpath={range .items[*]}zone={.metadata.labels.${label//./\\.}};{end}"); then
    say "warning: kubectl cannot read the nodes. Check that they have the label $label, which ${1##*/} needs" >&2
  elif [[ -n $nodes && -z ${nodes//zone=;/} ]]; then
    echo "no node has a zone, so the pods of ${1##*/} would stay Pending. Label the nodes first: kubectl label nodes --all $label=one"
  fi
}

refuse_missing_zones() { # FOLDER
  local why
  why=$(missing_zones "$1")
  [[ -z $why || -n $force ]] || die "$why (FORCE=1 continues without); nothing was changed"
}

# A stop is the last command before a restore deletes the claims.
warn_before_restore() {
  local why size
  why=$(missing_zones "$(folder_of recovery)")
  [ -z "$why" ] || say "warning: delete no claim for a restore yet: $why"
  size=$(yaml_first "$tree/environments/automatic/store/automatic.yaml" ashlar.dev/disk-size)
  [ -z "$size" ] ||
    say "warning: recovery does not grow new claims to $size. Before a restore, see docs/operations/environments.md#disks"
}
