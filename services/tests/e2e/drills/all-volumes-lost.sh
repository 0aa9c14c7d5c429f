# shellcheck shell=bash disable=SC2154 # sourced by ../run
# The steps of gitops/overlays/recovery/README.md: a cluster loses all volumes but that of the backups, and the overlay
# `recovery` forms a new cluster and fills it. The end of the recovery restarts no pod.
# Environment: overlays/rolling
[[ $ENVIRONMENT == overlays/* ]] || { not_run "it needs ENVIRONMENT=overlays/rolling"; return 0; }
cluster_id() { cluster_view | grep -o '"cluster_id":"[^"]*"' | sed -n 1p; }
client_up
put "$(service_url)" recovery/before kept
rollout backup
put "$(service_url)" recovery/after lost
lost=$(cluster_id)

look_for "one commit stops all pods, and a Job verifies the backup. Only then are the volumes deleted."
rollout switch stopped
steps=$(rollout verify-backup) || die "$steps"
seen "$(grep -m 1 -o 'verified /.*' <<< "$steps")"
delete_data_claims

look_for "the overlay recovery starts the pods on new volumes, and its Job fills them from the backup."
began=$(now_ms)
move_to recovery "$(grep ^restoreFrom= "$(overlay_file parameters.env)")"
rollout switch recovery
wait_app store 300
[ "$(kn get job restore -o 'jsonpath={.status.succeeded}')" = 1 ] || die "Argo CD shows Healthy before the restore is done"
seen "Synced and Healthy after $(ms_since "$began"): $(kn logs job/restore --tail=1)"
was_seeded
reads "$(service_url)" recovery/before kept || die "a key of the backup is missing"
[ "$(status_of recovery/after)" = 404 ] || die "a key that was written after the backup is there"
found=$(cluster_id)
[[ -n $found && $found != "$lost" ]] || die "this is not a new cluster: $found"

look_for "the overlay production has no such Job, and the move to it restarts no pod."
use_overlay production
prints_nothing kn get job restore --ignore-not-found -o name || die "the Job restore is left"
