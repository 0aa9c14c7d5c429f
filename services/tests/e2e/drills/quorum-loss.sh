# Two of three disks are lost for good: nothing is acknowledged any more. What the third disk has is made a backup, and a new cluster is
# filled from it: every acknowledged write is back.
# Environment: overlays/partitioned
[[ $ENVIRONMENT == overlays/* ]] || { not_run "it needs ENVIRONMENT=overlays/partitioned"; return 0; }
plain=$(head_commit)
client_up
for i in 1 2 3 4 5 6 7 8 9 10; do put "$(service_url)" "quorum/$i" "value $i"; done
for i in 1 2 3 4 5 6 7 8 9 10; do
  eventually 30 "store-0 has quorum/$i" reads "$(pod_url store-0)" "quorum/$i?consistency=stale" "value $i"
done
for i in 1 2; do
  kn delete pvc "data-store-$i" --wait=false > /dev/null
  # By force: a store that is told to stop waits until its replicas are elsewhere.
  kn delete pod "store-$i" --force --grace-period=0 > /dev/null 2>&1
done
refused() { # a write is not acknowledged, and says so
  local status
  status=$(http PUT "$(pod_url store-0)/v1/kv/quorum/refused" other | head -1)
  [ "$status" = 503 ] || { echo "a write got $status"; return 1; }
}
eventually 120 "no majority is left" refused
reads "$(pod_url store-0)" "quorum/1?consistency=stale" "value 1" || die "what is left cannot be read"
seen "the disks of store-1 and store-2 are gone: writes get 503, stale reads go on from the third"
began=$(now_ms)
switch_mode stopped
eventually 240 "all pods are gone" no_pods
kn delete pod recover --ignore-not-found > /dev/null
sed "s|registry.example/ashlar/store:.*|$REGISTRY/ashlar/store:$(current_version store)|" docs/operations/recover.yaml | kn apply -f - > /dev/null
kn wait --for=jsonpath='{.status.phase}'=Succeeded pod/recover --timeout=180s > /dev/null || die "no recovery: $(kn logs pod/recover --tail=5)"
seen "recovered from the disk of store-0: $(kn logs pod/recover --tail=1)"
kn delete pod recover > /dev/null
echo restoreFrom=/backup/recovered.backup >> "$(overlay_file parameters.env)"
add_patch "$(sed -n '/^       apiVersion: batch/,/^$/s/^       //p' docs/operations/restore.md)"
push "Restore from the claim recovered"
rollout verify-backup
delete_data_claims
switch_mode recovery
for i in 1 2 3 4 5 6 7 8 9 10; do eventually 60 "quorum/$i is back" reads "$(service_url)" "quorum/$i" "value $i"; done
revert_to "$plain" "End the restore"
wait_services
kn delete pvc recovered --wait=false > /dev/null
seen "a new cluster with every acknowledged write, $(ms_since "$began") after the first step"
