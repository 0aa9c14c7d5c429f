# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The namespace gets default deny, a LimitRange and a quota. A release with more memory than allowed is rejected within a
# minute, with the API server's message. Disks beyond the quota are refused, with their cause.
in_production || return 0
stage_begin
plain=$(head_commit)
cat > "$(overlay_file limits.yaml)" << Y
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: deny}
spec: {podSelector: {}, policyTypes: [Ingress, Egress]}
---
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec: {limits: [{type: Container, max: {memory: 1Gi}}]}
---
apiVersion: v1
kind: ResourceQuota
metadata: {name: quota}
spec: {hard: {limits.memory: 12Gi, requests.storage: 50Gi}}
Y
kustomize_edit add resource limits.yaml
push "Policies"
becomes_healthy
back_up_now backup-now
kn delete job backup-now > /dev/null

disks_are() { set_field '{.metadata.annotations.status\.ashlar\.dev/disks}: {.metadata.annotations.status\.ashlar\.dev/disks-message}' | grep "$1"; }
edit settings.yaml 's|disk-size: [^ ]*|disk-size: 100Gi|'
push "Disks beyond the quota"
eventually 120 "the status names the quota" disks_are '^refused: .*exceeded quota'
eventually 60 "Argo CD shows the refusal" health_is Degraded
revert_to HEAD^ "Revert the disks"
becomes_healthy

others=$(old_pods)
edit settings.yaml '1,/^---/s|limits: {memory: 768Mi}|limits: {memory: 2Gi}|'
push_revision "More memory"
is_refused() { [[ $(kn get events --field-selector reason=FailedCreate -o yaml) == *maximum*memory* ]]; }
eventually 120 "admission refuses the canary" is_refused
eventually 60 "the release is rejected" rollout_is ^rejected
is_taken_back "$(current_version store)" "$others" 'refuses to create store-2: .*maximum memory'
push_revert "$plain"
writers_clean
