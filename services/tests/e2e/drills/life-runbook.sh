# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The commands of docs/operations/runbook.md and restore.md, as they are written: those for operators, and a restore.
in_production || return 0
ashlar_program=$repository/services/tools/cli/target/ashlar
[ -x "$ashlar_program" ] || { not_run "the native command ashlar is not built (make native-build)"; return 0; }
stage_begin
kubectl_as_program
ln -sf "$ashlar_program" "$work/operator/ashlar"
mkdir -p "$work/operator/ashlar-secrets"
ln -sfn "$work/tls" "$work/operator/ashlar-secrets/ashlar"

runbook() { # WORDS: the commands that have them, indented or in backquotes, for this namespace
  # shellcheck disable=SC2016 # the backquotes of Markdown
  sed -nE 's/^    (.*)/\1/p; t; s/.*`((kubectl|ashlar) [^`]*)`.*/\1/p' \
    "$repository/docs/operations/runbook.md" "$repository/docs/operations/restore.md" |
    grep -F -- "$1" | uniq | sed "s/-n ashlar /-n $namespace /" | grep . || die "the runbook has no command with '$1'"
}
follow_runbook() { # WORDS: runs those commands in this shell, with their output in $work/said
  local commands
  commands=$(runbook "$1") || exit
  eval "$commands" > "$work/said" 2>&1 || die "'$commands' has failed: $(cat "$work/said")"
}
said() { grep -qE -- "$1" "$work/said" || die "'$1' is missing in: $(cat "$work/said")"; }

(
  cd "$work/operator" || exit
  unset -f kubectl
  export PATH=$PWD:$PATH ASHLAR_TOKEN=$admin_token
  forwarders=()
  trap 'kill "${forwarders[@]}" 2> /dev/null || true' EXIT
  for service in store coordinator; do
    commands=$(runbook "port-forward service/$service")
    eval "$commands" >> "$work/forwarded" 2>&1
    forwarders+=($!)
  done
  follow_runbook 'export ASHLAR_ENDPOINT'
  HOME=$PWD follow_runbook 'export ASHLAR_CA_FILE'
  eventually 60 "the stores' port is forwarded" grep -F '127.0.0.1:8080 ->' "$work/forwarded"
  eventually 60 "the coordinators' port is forwarded" grep -F '127.0.0.1:8180 ->' "$work/forwarded"
  eventually 60 "the status is shown" follow_runbook 'ashlar status  '
  said store-2
  eventually 120 "the shards would serve without store-2" follow_runbook 'ashlar gate'
  follow_runbook 'ashlar finalize --check'
  seen "status, gate and finalize --check work through the forwarded ports, with TLS"
)

writers_clean
back_up_now backup-now
file=$(kn logs job/backup-now | sed -n 's|^backup: \(/backup/ashlar-[^ ]*\.backup\), .*|\1|p')
[ -n "$file" ] || die "the Job names no backup: $(kn logs job/backup-now --tail=5)"
put "$(service_url)" life/after-backup lost
back_up_now backup-later # the newest backup has that key, so only restoreFrom can leave it out

follow_rollout() { (cd "$(deployed)" && export ASHLAR=$repository OVERLAY=$namespace && follow_runbook "bin/rollout $1"); }
echo "restoreFrom=$file" >> "$(overlay_file parameters.env)"
push "Choose the backup"
follow_rollout 'switch stopped            # 1'
follow_rollout verify-backup
said "verified $file with [0-9]+ keys, made at 20"
printed=$(grep '^  kubectl .* delete pvc ' "$work/said") || die "no claims are named: $(cat "$work/said")"
eval "$printed" > /dev/null
[ "$(kn get pvc -o name)" = persistentvolumeclaim/backup ] || die "the claims that are left: $(kn get pvc -o name)"
follow_rollout 'switch recovery'
becomes_healthy
follow_runbook job/restore
said "done ${file##*/}"
all_stages_are_there
[ "$(status_of life/after-backup)" = 404 ] || die "a key that was written after the backup is there"
seen "restored from $file"

before=$(store_uids)
follow_rollout 'switch automatic'
becomes_healthy
[ "$(store_uids)" = "$before" ] || die "the end of the restore has restarted a store"
kn delete job backup-now backup-later --ignore-not-found > /dev/null
