# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A label reaches the claim templates, so the sync fails, and somebody forces it. That replaces the StatefulSets under
# their pods. Writes pause for under a minute, and the claims stay.
in_production || return 0
on_test_cluster || return 0
stage_begin
before=$(claim_uids) uid=$(set_field '{.metadata.uid}')
application_field() { ka get "applications.argoproj.io/$namespace" -o "jsonpath=$1"; }
automatic_sync() { ka patch "applications.argoproj.io/$namespace" --type merge -p "{\"spec\": {\"syncPolicy\": {\"automated\": {\"enabled\": $1}}}}" > /dev/null; }
is_refused() { [[ $(application_field '{.status.operationState.message}') =~ Forbidden|immutable ]]; }
is_idle() { argocd_cli app terminate-op "$namespace" || true; prints_nothing application_field '{.operation}'; }
is_replaced() { [[ $(set_field '{.metadata.uid}') =~ .+ && ${BASH_REMATCH[0]} != "$uid" ]]; }

kustomize_edit add label --without-selector --include-templates cost-center:a1
push "A label for all templates"
eventually 120 "Kubernetes refuses the change" is_refused
automatic_sync false
eventually 60 "the failing sync has ended" is_idle
argocd_cli app sync "$namespace" --force --async > /dev/null
eventually 120 "the StatefulSet is replaced" is_replaced
automatic_sync true
becomes_healthy
rollout_ends ^complete

[ "$(claim_uids)" = "$before" ] || die "a claim was replaced"
writers_lose_nothing
pause=$(in_client "cat /tmp/$drill-http.log" |
  awk '{at = $(NF - 1)} last && at - last > max {max = at - last} $2 ~ /^20/ {last = at} END {print max + 0}')
[ "$pause" -lt 60 ] || die "no write succeeded for $pause s"
seen "the longest pause of writes was $pause s"
