# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A commit grows the disks while git still has a rejected tag. No store restarts, and the rejection stays.
in_production || return 0
[ -n "$good_tag" ] || push_bad_tag
writers_start
before=$(store_uids)
edit settings.yaml 's|disk-size: [^ ]*|disk-size: 5Gi|'
push "Disks of 5 GiB"
eventually 180 "the claims have grown" claims_have_grown
eventually 60 "Argo CD still shows the rejection" health_is Degraded
stores_serve "$good_tag"
withdraw_bad_tag
[ "$(store_uids)" = "$before" ] || die "a store was restarted"
writers_clean
