# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Argo CD shows each fault within a minute, the commit that cures it syncs, and planned restarts are never Degraded.
in_production || return 0

has_replicas() { [ "$(kn get statefulset "$1" -o 'jsonpath={.spec.replicas}')" = "$2" ]; }
push_replicas() { # SERVICE COUNT
  kustomize_edit set replicas "$1=$2"
  push "Scale $1 to $2"
  eventually 120 "the commit is applied" has_replicas "$1" "$2"
}

voters_are() { strong && [ "$(cluster_view | grep -o '"name":"coordinator-[0-9]*"' | sort -u | wc -l)" = "$1" ]; } # COUNT
backups_are_fine() { status_matches '"last_success_ms":[1-9]' && ! status_matches '"backup_[a-z]+: '; }

stage_begin
stores=$(set_field '{.spec.replicas}')
argocd_shows Healthy ^serving

# Too few stores. The safe stop keeps the quorum until the revert.
push_replicas store 1
argocd_shows Degraded '^too-few-stores.*replicas to 3'
eventually 30 "the status warns" status_matches '"too_few_stores: '
push_replicas store "$stores"
eventually 300 "full strength" strong
wait_app store 300
writers_clean

# A copy that fails.
S3_SECRET=wrong s3_secret
kn create job backup-uncopied --from=cronjob/backup > /dev/null
kn wait --for=condition=Failed job/backup-uncopied --timeout=180s > /dev/null || die "a failed copy has not failed the Job"
s3_secret
eventually 60 "the status names the Job" status_matches '"backup_failed: [^"]*job/backup-uncopied'
back_up_now backup-copied
eventually 60 "the status has the backup, and no warning" backups_are_fine
kn delete job backup-uncopied backup-copied --ignore-not-found > /dev/null

# Keys that a restore has closed, without any Job.
[[ $(http PUT "$(service_url)/v1/restore") == 20* ]] || die "the keys were not closed"
argocd_shows Progressing '^restoring.*closed the keys'
[[ $(http POST "$(service_url)/v1/restore") == 20* ]] || die "the keys were not opened"
argocd_shows Healthy ^serving

# A lost quorum: all stores but one are killed, and find no node.
cordon --selector=kubernetes.io/hostname
mapfile -t victims < <(store_names | sed 1d)
kn delete pod "${victims[@]}" --grace-period=1 --wait=false > /dev/null
argocd_shows Degraded '^no-quorum.*Bring a majority'
uncordon "$cordoned"
becomes_healthy

# A release of both services, and a stop and a start with more coordinators.
kubectl_as_program
"$work/operator/kubectl" -n argocd get applications.argoproj.io "$namespace" --watch \
  --request-timeout=20m -o 'jsonpath={.status.health.status}{"\n"}' > "$work/healths" 2>&1 &
watcher=$!
eventually 30 "the watch runs" grep -q Healthy "$work/healths"
retag ashlar/coordinator "$built_version" "$built_version-health" ''
set_version coordinator "$built_version-health"
push_version ''
rollout_ends ^complete
becomes_healthy
component_on stop
push "Stop"
eventually 300 "all pods are gone" no_pods
eventually 120 "Argo CD shows the stop" health_is Suspended
component_off stop
push_replicas coordinator 5
becomes_healthy
eventually 120 "all five coordinators vote" voters_are 5

# Fewer coordinators.
push_replicas coordinator 3
eventually 120 "two voters are removed" voters_are 3
becomes_healthy
kill "$watcher" || die "the watch has ended early: $(tail -1 "$work/healths")"
healths=$(uniq "$work/healths" | xargs)
[[ $healths == *Progressing* && $healths != *Degraded* ]] || die "during planned restarts, Argo CD showed: $healths"
seen "a release, a stop, a start and two coordinators fewer: $healths"
all_stages_are_there
