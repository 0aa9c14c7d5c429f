# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A production overlay that the last release's make-overlay has written, with tokens, TLS, S3 and the archiver, follows
# docs/operations/upgrade.md under load. It is reverted, upgraded again with a copied base, and finalized. No request fails.
# The new version then restores a backup of the old one. RELEASED names the commit.
# Environment: production
in_production && on_test_cluster || return 0
released=${RELEASED:-94feb822}
uninstall

everything_runs() { # TAG
  local images
  becomes_healthy
  kn rollout status deployment/archiver --timeout=300s > /dev/null
  images=$(kn get statefulsets,deployments,cronjobs -o 'jsonpath={..image}' | not_empty workloads)
  images+=" $(kn get pods -l app.kubernetes.io/name=coordinator -o 'jsonpath={.items[*].spec.containers[0].image}' | not_empty coordinators)"
  ! tr ' ' '\n' <<< "$images" | grep -v ":$1\$" || die "these images are not of $1"
  eventually 300 "full strength on $1" strong
  eventually 240 "the archiver of $1 continues the archive" archived_beyond "$(date +%s)"
  seen "stores, coordinators and the archiver run $1"
}

sed '/^## Move from an environment/q' docs/operations/upgrade.md > "$work/guide"
upgrade_command() { guide_commands "$work/guide" "$1" | sed "s/\([ =]\)ashlar\b/\1$namespace/g"; } # WORDS

finish_upgrade() { # from the tags in step 3 to the end of step 4
  local pods secrets
  set_version store "$built_version"
  set_version coordinator "$built_version"
  push_revision "Upgrade to $built_version"
  rollout_ends ^complete
  everything_runs "$built_version"
  pods=$(server_pods) secrets=$(secret_versions)
  as_operator "$(upgrade_command 'rollout install')" y
  has_said 'backups exist'
  has_current_health_check || die "the health check is still that of $released"
  [[ $(ka get "applications.argoproj.io/$namespace" -o 'jsonpath={.spec.ignoreDifferences[*].kind}') == *Job* ]] || die "the Application is the old one"
  becomes_healthy
  [ "$(server_pods) $(secret_versions)" = "$pods $secrets" ] || die "the install has restarted a pod or changed a Secret"
}

finalize() { # step 5
  local command hosts
  command=$(upgrade_command '^ashlar finalize') || exit
  hosts=$(kn get service store coordinator -o "jsonpath={range .items[*]}{.spec.clusterIP} {.metadata.name}.$namespace.svc{'\n'}{end}")
  from_outside "$hosts" "export ASHLAR_TOKEN=$admin_token ASHLAR_CA_FILE=ca.crt ASHLAR_ENDPOINT=https://store.$namespace.svc:8080 \
    ASHLAR_COORDINATOR=https://coordinator.$namespace.svc:8080; $command"
}
renewal_gets() { # STATUS: the call needs data format 5
  local response
  response=$(http POST "$(service_url)/v1/ttl/life/renewed?ttl=10m")
  [[ $response == "$1"* ]] || { echo "$response"; return 1; }
}

# The old version, and its backup
release_images "$released" "${NATIVE:-}"
mkdir -p "$work/old"
git archive "$released" gitops | tar -x -C "$work/old"
install_overlay "$work/old" "$released"
everything_runs "$released"
drill=before-upgrade writers_start
drill=before-upgrade writers_clean
back_up_now backup-old
old_backup=$(kn logs job/backup-old | sed -n 's|^backup: /backup/\(ashlar-[^ ]*\.backup\), .*|\1|p' | not_empty "backup of $released")
put "$(service_url)" life/after-backup lost
old_commit=$(head_commit) gaps=$(archive_field gaps)
writers_start

# The upgrade by ?ref=, and its revert
publish_base "$repository" "$built_version"
for file in kustomization.yaml bootstrap/kustomization.yaml; do edit $file "s/?ref=v$released/?ref=$BASE_REF/"; done
finish_upgrade
push_revert "$old_commit"
everything_runs "$released"

# The new scripts with the old images, whose Jobs write no report
rollout backup
! said=$(on_terminal "$repository/bin/rollout restore" y no) || die "the response 'no' has restored: $said"
[[ $said == *'restore  /backup/'*' keys, made at'*cancelled* ]] || die "$said"

# The upgrade with a copied base
as_operator "$(upgrade_command 'make-overlay --copy-base')"
! grep '?ref=' "$(overlay_file kustomization.yaml)" "$(overlay_file bootstrap/kustomization.yaml)" || die "these entries still need Ashlar's repository"
finish_upgrade
put "$(service_url)" 'life/renewed?ttl=10m' v
renewal_gets 409 || die "the cluster has data format 5 before it was finalized"
eventually 120 "finalize is accepted" finalize
eventually 60 "the cluster has data format 5" renewal_gets 200
writers_clean
has_no_new_gap() { [ "$(archive_field gaps)" -le "$gaps" ] || { echo "$(archive_field gaps) gaps, and $gaps before"; return 1; }; }
eventually 120 "the upgrades have left no gap in the archive" has_no_new_gap

# The restore
[[ $(rollout backup) == *'is in the claim and the bucket'* ]] || die "the backup's Job has not reported its file"
rollout restore "$old_backup" --yes
everything_runs "$built_version"
printf '%s\n' before-upgrade-{http,etcd} > "$work/logged"
all_stages_are_there
[ "$(status_of life/after-backup)" = 404 ] || die "a key that was written after the backup is there"
seen "$built_version has restored $old_backup of $released"
