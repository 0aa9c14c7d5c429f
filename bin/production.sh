# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# Reads, edits and renders the production overlay that OVERLAY names. Its $mode, as `switch` names it, follows from
# the components stop, restore, partition and rolling. Of the last two, partition wins.

production=${OVERLAY%/}
production=${production#"$root"/}
list=$production/kustomization.yaml parameters_file=$production/parameters.env
base=$(yaml_values "$list" - '/production/base/?([?]|$)')
[ -n "$base" ] || die "$list is no production overlay: OVERLAY is a path from the repository's root; nothing was changed"

bootstrap_value() { yaml_values "$production/bootstrap/kustomization.yaml" - "^$1=" | sed 's/^[^=]*=//'; } # NAME
# Commits change the overlay's cluster, so kubectl must never act in another namespace.
namespace=$(yaml_first "$list" namespace) argocd=$(bootstrap_value argocd) bootstrap_namespace=$(bootstrap_value namespace)
[ -n "$namespace" ] || die "$list states no namespace: add one; nothing was changed"
[ "${bootstrap_namespace:-$namespace}" = "$namespace" ] ||
  die "$production/bootstrap has the namespace $bootstrap_namespace, but $list has $namespace: make them agree; nothing was changed"
[ "${NAMESPACE:-$namespace}" = "$namespace" ] ||
  die "NAMESPACE is $NAMESPACE, but $production runs in $namespace: unset NAMESPACE, or correct OVERLAY; nothing was changed"
recovery_files=("$list" "$parameters_file")

# Components and their parameters

component_pattern() { echo "/production/$1/?([?]|\$)"; }
uses() { [ -n "$(yaml_values "$list" - "$(component_pattern "$1")")" ]; }
use() { uses "$1" || list_component "$list" "${base%/base*}/$1${base##*/base}"; }
drop() { unlist_component "$list" "$(component_pattern "$1")"; }

last_value() { tr -d '\r' | sed -n "s/^ *$1=//p" | tail -n 1; } # NAME
parameter() { last_value "$1" < "$parameters_file"; }
set_parameter() { # NAME VALUE: an empty value removes the line
  [[ -z $2 || $(parameter "$1") != "$2" ]] || return 0
  awk -v name="$1" -v value="$2" '$0 !~ "^ *" name "="; END { if (value != "") print name "=" value }' "$parameters_file" > "$scratch/edited"
  cat "$scratch/edited" > "$parameters_file"
}

# The entries of `images` and `replicas`

entry_lines() { # LIST KEY [FILE]: `kustomize edit` may have added an entry with the image's real name, whose version wins
  local lines=''
  [[ $2 != newTag && $2 != digest ]] || lines=$(yaml_entry "${3:-$list}" images "$(entry_value images newName "${3:-}")")
  [[ -n $lines && -n $(sed -n "${lines}p" "${3:-$list}" | yaml_scan - "$2" .) ]] ||
    lines=$(yaml_entry "${3:-$list}" "$1" "(ashlar/)?$service")
  echo "$lines"
}
entry_value() { # LIST KEY [FILE]: of the service's entry
  local lines
  lines=$(entry_lines "$@")
  [ -z "$lines" ] || sed -n "${lines}p" "${3:-$list}" | yaml_scan - "$2" .
}
set_entry_value() { # LIST KEY VALUE
  LC_ALL=C sed -E "$(entry_lines "$1" "$2")s/^([^#]*$2:[[:space:]]*)[^[:space:],}]+/\\1$3/" "$list" > "$scratch/edited"
  cat "$scratch/edited" > "$list"
}

# What is stated for the service

locate() {
  if uses stop; then mode=stopped; elif uses restore; then mode=recovery; else mode=$(usual_mode); fi
}

# Sets `image`, `version`, `replicas` and `partition`, and `rollout_file` if the partition is manual.
load() {
  rollout_file='' partition=0
  image=$(entry_value images newName) version=$(entry_value images newTag) replicas=$(entry_value replicas count)
  [ -n "$version" ] || version=$(entry_value images digest | sed 's/^/@/')
  [[ -n $image && $version == [A-Za-z0-9_@]* && $replicas =~ $NUMBER ]] ||
    die "$list needs newName and newTag for ashlar/$service in 'images', and a count in 'replicas', each entry on its own lines"
  image=${image#*/}
  if [ "$service" = store ] && uses partition; then
    rollout_file=$parameters_file partition=$(parameter partition)
    [[ ${partition:=0} =~ $NUMBER ]] || die "the partition in $parameters_file is not a number"
  fi
}

is_automatic() { [ "$service" = store ] && ! uses '(stop|partition|rolling)'; }
image_registry() { entry_value images newName | cut -d / -f 1; }
usual_mode() { if uses partition; then echo partitioned; elif uses rolling; then echo rolling; else echo automatic; fi; }
application() { bootstrap_value namespace; }
warn_of_missing_backup() { uses s3 || say "warning: backups stay in the cluster, and are lost with it. Add the component s3 to $list"; }

# Prints `ours` or `other` for each overlay that a folder is, or wraps.
overlays_in() { # FOLDER
  local entry
  if [[ $1 -ef $production ]]; then
    echo ours
  elif [ -n "$(yaml_values "$1/kustomization.yaml" - '/production/base/?([?]|$)')" ]; then
    echo other
  else
    while read -r entry; do
      [[ $1/$entry -ef $1 ]] || overlays_in "$1/$entry"
    done < <(yaml_values "$1/kustomization.yaml" - .)
  fi
}

# Overlays with one namespace share the Application's name.
is_other_overlay() { # FOLDER
  local found
  found=$(overlays_in "./$1")
  [[ -n $found && $found != *ours* ]]
}

# Whether a revision is a commit that neither this clone nor its remote has. False if the remote cannot be reached.
is_foreign_commit() { # REVISION
  [[ $1 =~ ^[0-9a-f]{40,64}$ ]] &&
    { ! git cat-file -e "$1" && git fetch -q "$remote" && ! git cat-file -e "$1" && ! git fetch -q "$remote" "$1"; } 2> /dev/null
}

# Another Kubernetes cluster may have an Ashlar in the same namespace. A cluster without an Application cannot be told apart.
refuse_other_cluster() {
  local paths revision context object=(-n "${argocd:-argocd}" get applications.argoproj.io "$(application)")
  paths=$(kube "${object[@]}" -o 'jsonpath={.spec.source.path}|') || return 0
  revision=$(kube "${object[@]}" -o 'jsonpath={.status.sync.revision}') || true
  context="in the context '$(kube config current-context || true)', the Application $(application) follows"
  ! is_other_overlay "${paths%%|*}" ||
    die "$context ${paths%%|*}, and not $production; nothing was changed. Correct the context or OVERLAY, or move the Application: kubectl apply --server-side -k $production/bootstrap"
  ! is_foreign_commit "$revision" ||
    die "$context another repository, since $remote lacks its commit ${revision:0:9}; nothing was changed. Correct the context or REMOTE"
}

application_is_ours() {
  local paths wanted compared
  if ! paths=$(kube -n "${argocd:-argocd}" get applications.argoproj.io "$(application)" \
    -o 'jsonpath={.spec.source.path}|{.status.sync.comparedTo.source.path}'); then
    trouble="cannot read which folder the Application $(application) follows, since kubectl has failed"
    return 1
  fi
  IFS='|' read -r wanted compared <<< "$paths"
  if is_other_overlay "$wanted"; then
    trouble="the Application $(application) follows $wanted, so commits to $production have no effect"
    given_up="Correct OVERLAY, or move the Application: kubectl apply --server-side -k $production/bootstrap"
    return 1
  elif is_other_overlay "$compared"; then
    trouble="the status is still that of $compared"
    return 1
  fi
}

# Edits, which the caller commits

# No Application follows such a folder, and a wait that compares no images would succeed for another installation.
refuse_template() {
  ! is_before_installation HEAD ||
    die "$production is not filled in, so nothing was changed. Run make-overlay first, or correct OVERLAY"
}
set_version() {
  [ -z "$(entry_value images digest)" ] || die "$list pins $service by a digest, which overrides any tag: edit both by hand; nothing was changed"
  [[ $1 =~ ^[A-Za-z0-9_.:@-]+$ ]] && set_entry_value images newTag "'$1'" && version=$1
}
set_replicas() { refuse_template && set_entry_value replicas count "$1" && replicas=$1; }
set_partition() { [ -z "$rollout_file" ] || { set_parameter partition "$1" && partition=$1; }; }
restore_version() { set_version "$(image_at "$1" | sed 's|.*/||; s|^[^:]*:||')"; }

# The history: each takes a COMMIT

image_at() {
  git show "$1:$list" > "$scratch/earlier" 2> /dev/null || return 0
  echo "$(entry_value images newName "$scratch/earlier"):$(entry_value images newTag "$scratch/earlier")" | sed '/:$/d'
}
# The history of a fork begins with the commits of Ashlar itself, whose tag this cluster never ran.
is_before_installation() { [ -n "$(value_at "$1" "$list" newTag '^VERSION$')" ]; }
partition_at() { { git show "$1:$parameters_file" 2> /dev/null || true; } | last_value partition; }
was_automatic() { [[ $service == store && -z $(value_at "$1" "$list" - "$(component_pattern '(partition|rolling)')") ]]; }

# Point-in-time recovery

recovery_job() { echo "recover-$(parameter recoverId)"; }
recovery_target() {
  local timeline exclude disk
  timeline=$(parameter recoverTimeline) exclude=$(parameter recoverExclude) disk=$(parameter recoverDisk)
  ! uses recover || echo "$(parameter recoverAt)${timeline:+ of $timeline}${exclude:+ without $exclude}${disk:+ on $disk}"
}

set_recovery() { # [ID TIME TIMELINE EXCLUDE DISK]
  local name
  editing=("${recovery_files[@]}")
  for name in Id At Timeline Exclude Disk; do
    set_parameter "recover$name" "${1:-}"
    [ $# = 0 ] || shift
  done
}

request_recovery() { # TIME TIMELINE EXCLUDE DISK
  set_recovery "$(date -u +%Y%m%d-%H%M%S)-$RANDOM" "$@"
  drop beside-time
  forget_restore # a pinned restore would ignore the new file
  use recover
  commit "Recover the state of $1" '' "recover $1" "${recovery_files[@]}"
}

withdraw_recovery() {
  set_recovery
  drop '(recover|beside-time)'
}

steps_after_recovery() {
  cat << END
rollout: the backup is verified. To replace the cluster with it, which discards all later writes:
  $(printed restore)
To keep the cluster as it is:
  $(printed switch "$(usual_mode)")
END
}

# The manifests

# Prints the manifests, as they would be after a function has edited the overlay. The edit reaches only a copy, whose
# neighbours are links, so that its relative paths still hold.
render_overlay() ( # [FUNCTION]
  local from=$root to entry part
  to=$(mktemp -d "$scratch/overlay.XXXXXX")
  shopt -s dotglob
  while read -r part; do
    [ "${part:-.}" != . ] || continue
    for entry in "$from"/*; do [ "$entry" = "$from/$part" ] || ln -s "$entry" "$to"; done
    from+=/$part to+=/$part
    mkdir "$to"
  done < <(tr / '\n' <<< "$production")
  cp -R "$from/." "$to" || exit
  list=$to/kustomization.yaml parameters_file=$to/parameters.env "${1:-:}"
  kube_loud kustomize "$to"
)

# Prints these fields of each object on standard input. kubectl needs no cluster for that.
fields_of() { kube_loud patch --local -f - --type merge -p '{}' -o "jsonpath=$1"; } # JSONPATH

# Prints the matching objects of standard input, as JSON. KIND and NAME are extended regular expressions.
select_objects() { fields_of '{.kind} {.metadata.name} {@}{"\n"}' | sed -En "s/^($1) ($2) //p"; } # KIND NAME
