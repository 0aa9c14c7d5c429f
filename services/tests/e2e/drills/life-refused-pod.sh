# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A release asks for more memory than a LimitRange allows. It is rejected within a minute, with the API server's message.
in_production || return 0
stage_begin
plain=$(head_commit)
cat > "$(overlay_file limits.yaml)" << Y
apiVersion: v1
kind: LimitRange
metadata: {name: limits}
spec: {limits: [{type: Container, max: {memory: 1Gi}}]}
Y
kustomize_edit add resource limits.yaml
push "A LimitRange"
becomes_healthy

others=$(old_pods)
edit settings.yaml 's|limits: {memory: 768Mi}|limits: {memory: 2Gi}|'
push_revision "More memory"
is_refused() { [[ $(kn get events --field-selector reason=FailedCreate -o yaml) == *maximum*memory* ]]; }
eventually 120 "admission refuses the canary" is_refused
eventually 60 "the release is rejected" rollout_is ^rejected
is_taken_back "$(current_version store)" "$others" 'maximum memory'
push_revert "$plain"
writers_clean
