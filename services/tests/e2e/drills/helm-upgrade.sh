# shellcheck shell=bash disable=SC2154 # sourced by ../run
# The chart and images of the last release, with the values of the install guide, follow "With Helm" in
# docs/operations/upgrade.md under load: an upgrade, and the way back. The old values are refused until they state what
# they had by default. No request fails, the tokens and claims stay, and a revoked token stays revoked.
released=94feb822
helm_up || { not_run "there is no Helm here (HELM)"; return 0; }
client_up
uninstall
release_images $released
REGISTRY=$REGISTRY "$work/release-$released/bin/chart" "$work/released.tgz" $released > /dev/null
cat > "$work/values.yaml" << Y
image: {registry: $REGISTRY}
rollout: {automatic: true, soak: $drill_soak, thresholds: $drill_thresholds}
backup: {enabled: true}
etcd:
  enabled: true
  keyspaces:
    team-a: {quota: 128MiB, rate: 500, retention: 1h}
Y
helm_says() { "$HELM" "$@" -n "$namespace" > "$work/helm.out" 2>&1 || die "helm $1: $(tail -3 "$work/helm.out")"; }
admin_secret() { release_secret ashlar-auth admin-token; }
claim_uids() { kn get pvc -o 'jsonpath={.items[*].metadata.uid}'; }
all_pods_run() { # TAG
  local images
  kn rollout status statefulset/coordinator --timeout=600s > /dev/null
  rollout_ends ^complete
  all_stores_run "$1"
  images=$(kn get pod coordinator-{0,1,2} -o 'jsonpath={range .items[*]}{.spec.containers[0].image}{"\n"}{end}')
  [ "$(grep -c ":$1\$" <<< "$images")" = 3 ] || die "a coordinator does not run $1: $images"
}

helm_says install ashlar "$work/released.tgz" --create-namespace -f "$work/values.yaml"
all_pods_run $released
secret=$(admin_secret) claims=$(claim_uids)
feed_client 'cat > /tmp/curlrc' <<< "header = \"Authorization: Bearer $secret\""
eventually 120 "first write" put "$(service_url)" drill/helm-upgrade kept
change_secret auth/make-tokens leaver:admin
helm_says upgrade ashlar "$work/released.tgz" -f "$work/values.yaml" # its revision has that token
load_start helm-upgrade

# The images of this version are in the registry already.
make -s -o images publish REGISTRY="${PUSH_REGISTRY:-$REGISTRY}" PLAIN_HTTP="${PLAIN_HTTP:-false}" HELM="$HELM" > "$work/publish" 2>&1 ||
  die "make publish: $(tail -3 "$work/publish")"
upgrade=(upgrade ashlar "oci://${PUSH_REGISTRY:-$REGISTRY}/charts/ashlar" --version "$built_version" --plain-http="${PLAIN_HTTP:-false}")
is_refused() { # TEXT [ARGUMENT...]
  ! "$HELM" "${upgrade[@]}" -n "$namespace" -f "$work/values.yaml" "${@:2}" > "$work/helm.out" 2>&1 || die "the upgrade was accepted"
  grep -qF -- "$1" "$work/helm.out" || die "'$1' is missing in: $(cat "$work/helm.out")"
}
is_refused backup.s3Secret=none
sed -n '/do not set:/,$s/^  //p' "$work/helm.out" > "$work/kept.yaml"
is_refused 'a change needs a stop' --set backup.s3Secret=none
is_refused 'Set store.storage=1Gi' --set backup.s3Secret=none,tls.enabled=false
began=$(now_ms)
helm_says "${upgrade[@]}" -f "$work/kept.yaml" -f "$work/values.yaml" --set backup.s3Secret=none
all_pods_run "$built_version"
seen "all pods run $built_version $(ms_since "$began") after helm upgrade"

kn wait --for=condition=Complete jobs -l app.kubernetes.io/name=store-secrets --timeout=120s > /dev/null || die "the Job for Secrets has failed"
change_secret auth/make-tokens --remove leaver

began=$(now_ms)
helm_says upgrade ashlar "$work/released.tgz" -f "$work/values.yaml"
all_pods_run $released
seen "all pods run $released again $(ms_since "$began") after the way back"

load_clean helm-upgrade
reads "$(service_url)" drill/helm-upgrade kept || die "the key from before the upgrade is missing"
[ "$(admin_secret)" = "$secret" ] || die "Helm has made other tokens"
[[ $(release_secret ashlar-auth tokens.json) != *leaver* ]] || die "the way back has revived a token"
[ "$(claim_uids)" = "$claims" ] || die "Helm has replaced a claim"

helm_says uninstall ashlar
in_client ': > /tmp/curlrc'
delete_namespace
[ -z "$next_drill" ] || next_drill_uninstalls || reinstall
