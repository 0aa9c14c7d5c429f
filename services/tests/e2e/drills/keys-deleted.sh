# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Keys are deleted by mistake, and one command returns the cluster to its last backup.
# Environment: overlays/production
[[ $ENVIRONMENT == overlays/* ]] || { not_run "it needs ENVIRONMENT=overlays/production"; return 0; }
client_up
write_saved_keys
rollout backup
damage_saved_keys

look_for "rollout restore verifies the backup while the cluster serves, and then makes all commits of a restore."
began=$(now_ms)
rollout restore --yes
saved_keys_are_back
seen "all $saved_keys deleted keys are back $(ms_since "$began") after the command"
wait_app store 300
