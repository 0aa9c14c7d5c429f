# shellcheck shell=bash disable=SC2154,SC2034,SC2016 # sourced by ../run; the operator's shell expands the commands
# The three commands of docs/operations/install.md, as they are written, and those that the install prints. The install
# refuses mistakes before it changes anything, and can be repeated. After the loss of the namespace it leaves the backups
# alone, and the scripts in the user's repository restore them. FORWARD_PORT replaces the local port 8080.
# Environment: production
in_production && on_test_cluster || return 0
uninstall
namespace=ashlar
guide=docs/operations/install.md saved=$work/home/ashlar-secrets/ashlar
install=$(guide_commands $guide 'bin/rollout install')

is_refused() { # COMMANDS PATTERN
  as_operator "! { $1; }"
  has_said "$2"
}

write_s3_env() { # SECRET-KEY: the guide's file, with the values of the test's bucket
  guide_commands $guide '^(ASHLAR_S3_URL|AWS_[A-Z_]*)=' |
    sed "s|\(S3_URL=\).*|\1$S3_URL|; s|\(KEY_ID=\).*|\1$S3_KEY_ID|; s|\(ACCESS_KEY=\).*|\1$1|" > "$work/home/ashlar-s3.env"
  echo PLAIN_HTTP=true >> "$work/home/ashlar-s3.env"
}

listed_backups() { rollout backups | grep -o 'ashlar-[^ ]*\.backup' | sort -u | not_empty backups; }

# Mistakes before the install
mkdir -p "$work/home"
s3_up
write_s3_env wrong
ka patch configmap argocd-cm -p '{"data": {"resource.customizations.health.apps_StatefulSet": null}}' > /dev/null
git -C "$(deployed)" config push.default current
echo '*.env' > "$(deployed)/.git/info/exclude"
as_operator "$(guide_commands $guide '/make-overlay ' | sed "s|registry.example/you|$REGISTRY|; s|NATIVE=1|NATIVE=${NATIVE:-}|")"
is_refused "$install" 'not committed'
as_operator "$(guide_commands $guide '^git add')"
is_refused "$install" 'no terminal to ask'
is_refused "${install% --s3-env*} --yes" 'ashlar-s3 is missing'
is_refused "$install --yes --secrets keys" 'could be committed'
prints_nothing k get namespace ashlar --ignore-not-found -o name || die "a refused install has created the namespace"

# The answer no, and a wrong key for the bucket
as_operator "! $install" n
has_said 'delete secret ashlar-s3'
! has_current_health_check || die "argocd-cm was patched against the answer"
as_operator "$(grep -o 'kubectl -n ashlar delete secret ashlar-s3' "$work/said")"

# A key that only reads leaves the backup in the claim, which a second install must not take for success.
S3_KEY_ID=reader write_s3_env "$S3_SECRET"
is_refused "$install --no-health-check" 'the backup has failed'
is_refused "$install --no-health-check" 'no backup has reached the bucket'
s3_secret
rollout backup
as_operator "$install --no-health-check"
seen "the install fails until a backup has reached the bucket"

# The install from nothing
remove_cluster
rm -r "$saved"
S3_URL+=-second
write_s3_env "$S3_SECRET"
began=$(now_ms)
as_operator "$install" y
uninstalled=''
seen "installed in $(ms_since "$began")"
has_current_health_check || die "argocd-cm was not patched"
admin_token=$(cat "$saved/admin-token")
! grep -qF -- "$admin_token" "$work/said" || die "the token was printed"
as_operator "trap 'kill %1' EXIT; $(sed -n '/^  kubectl .* port-forward/,/| curl /p' "$work/said" | sed "s/8080/${FORWARD_PORT:-8080}/")"
has_said ashlar/install-check
connect_client "$saved/ca.crt"
in_client "curl -fsS -K /tmp/curlrc -D - $(service_url)/v1/kv/ashlar/install-check" | grep -i '^Ashlar-Expires-In-Ms' || die "the key does not expire"
wait_app store 300
first_backup=$(listed_backups)

# Repeated, without a terminal
[[ $(http DELETE "$(service_url)/v1/kv/ashlar/install-check") == 20* ]] || die "the key was not deleted"
before="$(server_pods) $(secret_versions)"
as_operator "$install"
[ "$(server_pods) $(secret_versions)" = "$before" ] || die "the second install has restarted a pod or changed a Secret"
[ "$(status_of ashlar/install-check) $(listed_backups)" = "404 $first_backup" ] || die "the second install has written a key or a backup"
as_operator "$(grep make-certificates "$work/said")"
has_said 'secret/ashlar-tls patched'

# Mistakes beside the running cluster
kn delete secret ashlar-auth > /dev/null
is_refused "$install --secrets ~/elsewhere" 'lock out their clients'
is_refused "$install" 'revoked after it was saved'
install+=" --secrets $saved"
as_operator "WAIT=0 $install"
as_operator '$ASHLAR/gitops/production/make-overlay staging registry.example/you --no-s3'
push "Another folder with the same namespace"
is_refused 'OVERLAY=staging $ASHLAR/bin/rollout install' 'the Application ashlar follows'

# A new cluster with the old bucket
put "$(service_url)" life/installed kept
rollout backup
before=$(listed_backups)
remove_cluster
is_refused "$install" 'there are backups'
[ "$(status_of ashlar/install-check) $(listed_backups)" = "503 $before" ] || die "the empty cluster has got a key or a backup"
seen "a new cluster accepts the saved token and CA, and waits for the old data"

# The same, stopped, and without Ashlar's repository
remove_cluster
as_operator 'export OVERLAY=ashlar; WAIT=0 ashlar/upstream/bin/rollout switch stopped'
as_operator "ASHLAR=ashlar/upstream; $install"
as_operator "$(grep 'rollout restore latest$' "$work/said") --yes"
wait_app store 300
reads "$(service_url)" life/installed kept
seen "restored by the copied scripts"
