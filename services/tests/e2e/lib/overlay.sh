# shellcheck shell=bash disable=SC2154,SC2034 # sourced by examples.sh and production.sh
# An installation that is one production overlay. These functions replace those that know the files of the environments.
# The file that sources this one defines overlay_folder, set_version, current_version, deploy_up and move_to.

overlay_file() { echo "$(deployed)/$(overlay_folder)/$1"; }
edit() { # FILE SED-SCRIPT: of the overlay, not yet committed
  sed -i "$2" "$(overlay_file "$1")"
}
rollout_setting() { edit settings.yaml "/rollout-$1:/d; s|^  annotations:|&\n    ashlar.dev/rollout-$1: '$2'|"; }
rollout() { (cd "$(deployed)" && OVERLAY=$(overlay_folder) ENVIRONMENT='' "$repository/bin/rollout" "$@") 2>&1; }
application_of() { echo "$namespace"; }

# Changes the strategy of a running cluster, which must restart no pod.
use_overlay() { # NAME: rolling, partitioned or production
  local before
  before=$(server_pods)
  move_to "$1"
  wait_app store 300
  [ "$(server_pods)" = "$before" ] || die "the move to $1 has restarted a pod"
}
server_pods() {
  kn get pods -l 'app.kubernetes.io/name in (store, coordinator)' \
    -o 'jsonpath={range .items[*]}{.metadata.uid} {.status.containerStatuses[*].restartCount}{"\n"}{end}' | not_empty servers
}
