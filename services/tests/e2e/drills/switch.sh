# shellcheck shell=bash disable=SC2154 # sourced by ../run
# After `release` and `scale`, a switch to the other environment and back changes neither version nor size, and no
# request fails. The release can still be rolled back. Needs nodes with zones, and pods that are spread over them.
client_up
other=$([ "$ENVIRONMENT" = rolling ] && echo partitioned || echo rolling)
if [ "$strategies" != environments ]; then
  not_run "after an upgrade from 0.1.0, rolling and partitioned are two installations"
  return 0
fi
old=$(current_version store) new=$old-switch
retag ashlar/store "$old" "$new"
stores() { kn get pods -l app.kubernetes.io/name=store -o 'jsonpath={range .items[*]}{.metadata.name}={.spec.containers[0].image} {end}'; }
has_backup() { kn get cronjob backup --ignore-not-found -o name; }
wanted=$(for i in 0 1 2 3; do printf '%s ' "store-$i=$REGISTRY/ashlar/store:$new"; done)

load_start switch
if [ "$ENVIRONMENT" = rolling ]; then rollout release "$new" | tail -1; else release_by_hand "$old" "$new"; fi
rollout scale 4 | tail -1
[ "$(stores)" = "$wanted" ] || die "before the switch: $(stores)"
for to in "$other" "$ENVIRONMENT"; do
  began=$(now_ms) backup=$(has_backup)
  rollout switch "$to" | tail -1
  backup_now=$(has_backup)
  [ "$backup_now" != "$backup" ] || die "the switch to $to has not reached the cluster"
  [ "$(stores)" = "$wanted" ] || die "the switch to $to changed version or size: $(stores)"
  if [ "$to" = partitioned ]; then
    for pod in store-{0,1,2,3} coordinator-{0,1,2}; do
      [[ $(pod_field "$pod" '{.spec.topologySpreadConstraints[*].topologyKey}') == *topology.kubernetes.io/zone* ]] || die "$pod is not spread over zones"
    done
  fi
  seen "$to: still 4 stores on $new, Synced and Healthy $(ms_since "$began") after the command"
done
rollout scale 3 | tail -1
roll_back_by_hand "$old"
load_clean switch
