# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Switches from `automatic` and back to it, by way of `stopped`, `rolling` and `recovery`. The data stays.
needs_automatic
client_up
put "$(service_url)" drill/automatic kept
switch_to() { # ENVIRONMENT
  local began
  began=$(now_ms)
  ENVIRONMENT='' rollout switch "$1" > "$work/switch" || die "$(tail -3 "$work/switch")"
  if [ "$1" != stopped ]; then
    all_stores_run "$(current_version store)"
    eventually 120 "the key is there" reads "$(service_url)" drill/automatic kept
  fi
  seen "$1 after $(ms_since "$began")"
}

switch_to stopped
switch_to automatic
switch_to rolling
[ "$(set_field '{.spec.updateStrategy.rollingUpdate.partition}')" = 0 ] || die "git does not set the partition in rolling"
prints_nothing kn get role rollout --ignore-not-found || die "the coordinators have kept their rights"

switch_to stopped
switch_to partitioned
kn create job backup-now --from=cronjob/backup > /dev/null
kn wait --for=condition=Complete job/backup-now --timeout=300s > /dev/null || die "no backup: $(kn logs job/backup-now --tail=5)"
kn delete job backup-now > /dev/null
switch_to stopped
delete_data_claims
switch_to recovery
switch_to automatic
