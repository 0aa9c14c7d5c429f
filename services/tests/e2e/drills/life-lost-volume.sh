# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A store loses its volume. Its new claim grows to the size in git, and the cluster returns to full strength.
in_production || return 0
stage_begin
volume=$(kn get pvc data-store-2 -o 'jsonpath={.spec.volumeName}') uid=$(pod_field store-2 '{.metadata.uid}')
kn delete pvc/data-store-2 pod/store-2 --wait=false > /dev/null
eventually 300 "store-2 is back" pod_replaced store-2 "$uid"
new_volume=$(kn get pvc data-store-2 -o 'jsonpath={.spec.volumeName}' | not_empty volume)
[ "$new_volume" != "$volume" ] || die "store-2 still has the volume $volume"
eventually 120 "the new claim has grown" claims_have_grown
eventually 240 "full strength" strong
becomes_healthy
writers_clean
