# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A good tag by `git push` reaches all stores. Argo CD shows Progressing until then, and no request fails.
in_production || return 0
stage_begin
push_version ''
eventually 60 "Argo CD shows the rollout" health_is Progressing
rollout_ends ^complete
becomes_healthy
is_recorded() { [[ $(kn get configmap rollout-record -o 'jsonpath={.data.completed}') == *"store:$new"* ]]; }
eventually 30 "the record has $new" is_recorded
followed=$(rollout release "$new") || die "make release does not confirm the release: $followed"
writers_clean
