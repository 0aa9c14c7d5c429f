# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The guide's commands restore a copy beside a cluster under load: from the newest backup, and then from a time. Each
# copy is seeded from a checkpoint. The first cluster fails no request, and its prefix gets no write from a copy.
# Environment: production
in_production || return 0
on_test_cluster || return 0
copy=ashlar-copy copy_home=$work/copy copy_token=''
git -C "$(deployed)" config push.default current

# Runs a command of the other drills for the copy, with a client pod that has the copy's token and CA.
in_copy() {
  local namespace=$copy client_namespace=$copy-client admin_token=$copy_token
  "$@"
}

# The indented commands of the guide's section, for this installation.
beside_commands() {
  sed -n '/^## Restore beside the cluster/,/^#/s/^    //p' docs/operations/restore.md |
    sed "s|--beside ashlar |--beside $namespace |; s|~/|$copy_home/|g"
}

restore_beside() { # ACCESS-KEY [TIME]
  local commands command began
  rm -rf "$copy_home"
  mkdir "$copy_home"
  printf '%s\n' "ASHLAR_S3_URL=$S3_URL" PLAIN_HTTP=true "AWS_ACCESS_KEY_ID=$1" "AWS_SECRET_ACCESS_KEY=$S3_SECRET" > "$copy_home/source.env"
  if [ $# = 1 ]; then
    commands=$(beside_commands | sed '/--beside .* 2027-/d')
  else
    commands=$(beside_commands | sed "/--beside /{/ 2027-/!d; s/2027-[^ ]*/$2/;}")
  fi
  [ "$(grep -c -- --beside <<< "$commands")" = 1 ] || die "the guide has other commands than expected: $commands"
  k create namespace $copy > /dev/null
  k label namespace $copy pod-security.kubernetes.io/enforce=restricted > /dev/null
  began=$(now_ms)
  while IFS= read -r command; do
    (cd "$(deployed)" && export ASHLAR=$repository && eval "$command") < /dev/null >> "$copy_home/said" 2>&1 ||
      die "'$command' has failed: $(tail -5 "$copy_home/said")"
  done <<< "$commands"
  copy_token=$(sed -n 's/^admin: //p' "$copy_home/said")
  in_copy client_up
  in_copy feed_client 'cat > /tmp/ca.crt' < "$copy_home/copy-certs/ca.crt"
  printf '%s\n' "header = \"Authorization: Bearer $copy_token\"" 'cacert = /tmp/ca.crt' | in_copy feed_client 'cat > /tmp/curlrc'
  in_copy is_restored
  seen "the copy is Healthy after $(ms_since "$began"): $(in_copy kn logs job/restore -c restore --tail=1)"
  in_client 'cat /tmp/beside-saved.log' | in_copy feed_client 'cat > /tmp/beside-saved.log'
  in_copy load_verify beside-saved
  no_write_lost
}

is_restored() {
  eventually 120 "Argo CD has created the Job" kn get job restore -o name
  if ! (eventually 600 "the Job restore has ended" job_has_ended restore) || [[ $(job_has_ended restore) != *Complete* ]]; then
    show_trouble # of the copy; the run shows that of the first cluster
    die "the copy was not restored"
  fi
  becomes_healthy
  was_seeded
  eventually 120 "the copy has its full strength" strong
  prints_nothing kn get cronjobs,deployments -o name || die "the copy has a workload that can write to a bucket"
}

remove_copy() {
  ka delete "applications.argoproj.io/$copy" "appprojects.argoproj.io/$copy" > /dev/null
  in_copy delete_namespace
  rm -r "$(deployed)/${copy:?}"
  push "Remove the copy"
}

# A line `KEY ETAG` for each object below the first cluster's prefix.
first_objects() {
  local list
  list=$(curl -fsS --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 -u "$S3_KEY_ID:$S3_SECRET" \
    "${S3_URL%/*}?list-type=2&prefix=${S3_URL##*/}%2F") || die "the bucket cannot be listed"
  [[ $list == *'<IsTruncated>false<'* ]] || die "the list of the bucket is incomplete"
  awk -v RS='<' -F '>' '$1 == "Key" {key = $2} $1 == "ETag" {print key, $2}' <<< "$list" | sort
}

# Only the first cluster's own archiver may have added objects.
first_prefix_is_untouched() {
  local changed
  first_objects > "$work/objects.now"
  changed=$(comm -23 "$work/objects" "$work/objects.now")
  [ -z "$changed" ] || die "objects of the first cluster were changed or deleted: $changed"
  changed=$(comm -13 "$work/objects" "$work/objects.now" | awk -v own="/archive/v1/$first_id/" '!index($1, own)')
  [ -z "$changed" ] || die "the first cluster's prefix has foreign objects: $changed"
}

stage_begin
first_pods=$(server_pods)
first_id=$(cluster_view | sed -n 's/.*"cluster_id":"\([^"]*\)".*/\1/p')
load_start beside-saved
load_clean beside-saved
back_up_now backup-now
[[ $(kn logs job/backup-now) == *"copied to"* ]] || die "not copied: $(kn logs job/backup-now)"
kn delete job backup-now > /dev/null
put "$(service_url)" beside/after-backup early
first_objects > "$work/objects"
grep -q '\.backup ' "$work/objects" || die "the list of the bucket lacks the backup: $(head -3 "$work/objects")"

# With credentials that could write, so that only the manifests protect the prefix.
restore_beside "$S3_KEY_ID"
[ "$(in_copy status_of beside/after-backup)" = 404 ] || die "the copy has a key that was written after the backup"
put_in_copy() { put "$(service_url)" beside/only-copy written; }
in_copy put_in_copy || die "the copy takes no write"
[ "$(status_of beside/only-copy)" = 404 ] || die "a write to the copy has reached the first cluster"
first_prefix_is_untouched

# The guide's steps that make the copy a cluster with backups of its own.
stand_alone() {
  local before S3_URL=$S3_URL-copy
  before=$(server_pods)
  rollout switch automatic
  s3_secret
  component_off beside
  component_on s3
  push "The copy stands alone"
  becomes_healthy
  [ "$(server_pods)" = "$before" ] || die "the end of the restore has restarted a pod"
  back_up_now backup-now
  [[ $(kn logs job/backup-now) == *"copied to $S3_URL/"* ]] || die "not copied to the copy's prefix: $(kn logs job/backup-now)"
}
in_copy stand_alone
first_prefix_is_untouched
seen "the copy makes backups into its own prefix, and no pod was restarted for that"
remove_copy

# The target is 2 s after the last write that it must have, and before the first that it must lack.
target=$(($(date +%s) + 3))
eventually 30 "the target has passed" has_passed "$target"
put "$(service_url)" beside/after-backup late
eventually 240 "the archive passes the later write" archived_beyond $(($(date +%s) + 1))
restore_beside reader "$(date -u -d "@$target" +%Y-%m-%dT%H:%M:%SZ)"
has_early_value() { reads "$(service_url)" beside/after-backup early; }
in_copy has_early_value || die "the copy does not have the state of the target"
first_prefix_is_untouched
remove_copy
k delete namespace $copy-client --wait=false > /dev/null

reads "$(service_url)" beside/after-backup late || die "the first cluster has lost a write"
[ "$(server_pods)" = "$first_pods" ] || die "a pod of the first cluster was restarted"
writers_clean
becomes_healthy
