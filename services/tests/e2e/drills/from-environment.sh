# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# An environment of 0.7.0, with tokens and nightly backups, follows "Move from an environment" in
# docs/operations/upgrade.md. The overlay then runs this version on the same claims, with every write and the old token.
# Environment: production
in_production && on_test_cluster || return 0
released=94feb822 # 0.7.0, the last release that has environments
uninstall
namespace=ashlar service_scheme=http
sed -n '/^## Move from an environment/,/^## /p' docs/operations/upgrade.md > "$work/guide"
cluster_id() { cluster_view | grep -o '"cluster_id":"[^"]*"' | sed -n 1p | not_empty "cluster ID"; }

# The fork, with the environment rolling
release_images $released "${NATIVE:-}"
git archive $released gitops | tar -x -C "$(deployed)"
fork=$(deployed)/gitops
sed -i "s|^  registry: .*|  registry: $REGISTRY|; s|^  repoURL: .*|  repoURL: $GIT_URL|" "$fork/parameters/parameters.yaml"
sed -i "s|\(image: ashlar/[a-z]*\):.*|\1:$released|" "$fork"/overlays/rolling/{store,coordinator}/version.yaml
sed -i 's|^components:|&\n  - ../../../components/backup|' "$fork/overlays/current/store/kustomization.yaml"
push "An environment of $released"
k create namespace $namespace > /dev/null
"$fork/components/auth/make-tokens" "$work/auth" admin:admin 2> "$work/tokens" | sh > /dev/null
admin_token=$(sed -n 's/^admin: //p' "$work/tokens")
k apply --server-side -k "$fork/bootstrap" > /dev/null
uninstalled=''
client_up
feed_client 'cat > /tmp/curlrc' <<< "header = \"Authorization: Bearer $admin_token\""
for service in coordinator store; do
  eventually 600 "the ${service}s are ready" kn rollout status statefulset/$service --timeout=60s
done
all_stores_run $released
eventually 300 "full strength on $released" strong
load_start environment
load_clean environment

# Steps 1 and 2
back_up_now backup-old
kn delete job backup-old > /dev/null
before="$(claim_uids) $(cluster_id)"
BASE_REF='' make_overlay --copy-base --no-s3 --no-tls --shared-nodes # an earlier drill may have published a base
prepare_automatic
push "Add the overlay"

# Steps 3 and 4
began=$(now_ms)
as_operator "$(guide_commands "$work/guide" '^kubectl ')"
as_operator "$(guide_commands "$work/guide" 'rollout install')"
has_said 'backups exist'
seen "the overlay serves $(ms_since "$began") after the first command"
wait_services
all_stores_run "$built_version"
[ "$(claim_uids) $(cluster_id)" = "$before" ] || die "a claim or the cluster was replaced"
load_verify environment
no_write_lost
put "$(service_url)" drill/overlay written
rollout backup
