# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A tag that refuses writes stops at the canary and is taken back. It stays in git, and Argo CD shows Degraded.
in_production || return 0
stage_begin
push_bad_tag
writers_lose_nothing
