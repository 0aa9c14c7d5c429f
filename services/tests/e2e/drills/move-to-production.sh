# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# An installation in `automatic` moves to the production overlay as the install guide says. No request fails, and the
# claims stay. Later drills would lack their Applications, so this one runs last.
if [ -n "${next_drill:-}" ]; then
  not_run "it must be the last drill"
  return 0
fi
needs_automatic
client_up
claims() { kn get pvc -l app.kubernetes.io/part-of=ashlar -o 'jsonpath={.items[*].metadata.uid}'; }
before=$(claims) overlay=gitops/overlays/production
load_start move
(cd "$(deployed)" && REPO_URL=$GIT_URL TAG=$built_version gitops/production/make-overlay "$overlay" "$REGISTRY")
sed -i "/ashlar.store,/s|newTag: '.*'|newTag: '$(current_version store)'|" "$(deployed)/$overlay/kustomization.yaml"
sed -i "s|soak: 60s|soak: $drill_soak\n    ashlar.dev/rollout-thresholds: $drill_thresholds|" "$(deployed)/$overlay/settings.yaml"
push "The production overlay"
ka delete applications.argoproj.io ashlar coordinator store > /dev/null
ka delete appprojects.argoproj.io ashlar-root > /dev/null
k apply --server-side -k "$(deployed)/$overlay/bootstrap" > /dev/null
wait_app ashlar 600
rollout_ends ^complete
kn get cronjob backup > /dev/null || die "there is no nightly backup"
[ "$(claims)" = "$before" ] || die "a claim was replaced"
load_clean move
