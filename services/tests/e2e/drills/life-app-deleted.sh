# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The Application is deleted with its objects. All claims stay, and the next bootstrap brings the data back.
in_production || return 0
stage_begin
writers_clean
before=$(claim_uids)
delete_with_objects "$namespace"
eventually 120 "all pods are gone" no_pods
[ "$(claim_uids)" = "$before" ] || die "claims were deleted; these are left: $(kn get pvc -o name)"
apply_bootstrap
becomes_healthy
all_stages_are_there
