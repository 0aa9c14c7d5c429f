# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A second cluster gets its Secret from the commands of docs/operations/overlay.md alone. It serves, and makes a backup.
in_production || return 0
withdraw_bad_tag
(
  namespace=kv-secrets service_scheme=http
  make_overlay --trial
  push "A second cluster"
  apply_bootstrap
  commands=$(sed -n '/^    for name/,/^$/p' docs/operations/overlay.md | sed "s/-n ashlar /-n $namespace /")
  mkdir "$work/own-secrets"
  (cd "$work/own-secrets" && eval "$commands" > /dev/null)
  wait_app store 600
  eventually 60 "the administrator's token writes" in_client \
    "curl -fsS -m 10 -H 'Authorization: Bearer $(cat "$work/own-secrets/admin-token")' -X PUT -d v $(service_url)/v1/kv/key"
  back_up_now backup-now
  [[ $(kn logs job/backup-now) == *'backup: /backup/ashlar-'* ]] || die "no backup: $(kn logs job/backup-now --tail=5)"

  ka delete "applications.argoproj.io/$namespace" "appprojects.argoproj.io/$namespace" > /dev/null
  delete_namespace
  rm -r "$(overlay_file '')"
  push "Remove the second cluster"
)
becomes_healthy
