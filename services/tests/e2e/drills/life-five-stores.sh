# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# `replicas:` adds two stores, whose claims grow to the size of the others.
in_production || return 0
stage_begin
kustomize_edit set replicas store=5
push "Five stores"
eventually 300 "store-4 is ready" pod_ready store-4
eventually 120 "the new claims have grown" claims_have_grown
becomes_healthy
eventually 60 "store-4 serves" put "$(pod_url store-4)" life/five stores
writers_clean
