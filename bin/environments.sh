# shellcheck shell=bash disable=SC2154 # bin/rollout sets tree, service, make and scratch, and has die and parameter
# Finds the folder of an environment, and the reasons against a switch. Sourced by bin/rollout.
#
# An installation states its version, replicas and settings in overlays/rolling, and the folders of environments/ add a
# strategy to that. An installation that ran `partitioned` with release 0.1.0 states them in overlays/partitioned, and
# stays with that folder and overlays/recovery. A FOLDER has one overlay for each service.

environments() {
  local folder
  for folder in "$tree"/{overlays,environments}/*/; do
    [ ! -d "$folder/store" ] || basename "$folder"
  done | sort -u | grep -vx current | tr '\n' ' '
}

running_folder() {
  local named overlay
  named=$(parameter environment)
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
  elif [ -d "$tree/environments/$1" ] && [ "$(parameter environment)" = current ] &&
    [ "$(stated_in "$from/$service" version.yaml)" = "$tree/overlays/rolling/$service/version.yaml" ]; then
    echo "$tree/environments/$1"
  else
    echo "$tree/overlays/$1"
  fi
}

follow() { # FOLDER: edits overlays/current
  local each path=../../../${1#"$tree"/}
  for each in coordinator store; do
    yaml_set "$tree/overlays/current/$each/kustomization.yaml" - "^[.][.]/.*/$each/?\$" "${path/..\/overlays\//}/$each" || exit
  done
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

# The components of the stores that run, in the order in which Kustomize applies them.
applied_components() {
  local top=$tree/overlays/current overlay all=''
  [ "$(parameter environment)" = current ] || top=$running
  while read -r overlay; do all="$(components_of "$overlay" | tr '\n' ' ')$all"; done < <(layers "$top/store")
  echo "$all"
}

uses() { [[ " $(applied_components)" == *" $1 "* ]]; } # COMPONENT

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
    say "warning: recovery does not grow new claims to $size. Before a restore, see docs/operations/install.md#disks"
}
