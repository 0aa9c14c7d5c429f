# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A new token works on every store without a restart, within its grants. The earlier token stays valid.
# Then a client outside the cluster follows docs/operations/overlay.md, as it is written.
in_production || return 0
stage_begin
before=$(store_uids)
NAMESPACE=$namespace gitops/components/auth/make-tokens --add "$work/auth" app:write:app/ 2> "$work/tokens" | sh > /dev/null
token=$(sed -n 's/^app: //p' "$work/tokens")
put_gets() { # POD KEY STATUS-PATTERN
  local status
  status=$(in_client "curl -s -m 10 --cacert /tmp/ca.crt -H 'Authorization: Bearer $token' -o /dev/null -w '%{http_code}' \
    -X PUT -d v $(pod_url "$1")/v1/kv/$2")
  [[ $status =~ $3 ]] || { echo "$status"; return 1; }
}
for pod in $(store_names); do eventually 240 "$pod accepts the new token" put_gets "$pod" app/key '20[01]'; done
put_gets store-0 other/key 403 || die "the token is not limited to its prefix"

serve_outside() {
  local guide=$work/outside-guide team hosts
  team=$(service_url)/v1/keyspaces/team-a
  sed -n '/^### Clients outside the cluster/,/^### /p' docs/operations/overlay.md > "$guide"
  [[ $(http PUT "$team") == 200* ]] || die "the keyspace was not created"
  # shellcheck disable=SC2016 # the backticks end a block of the guide
  sed -n '/^apiVersion/,/^```/{/^```/!p}' "$guide" | not_empty Service > "$(overlay_file outside.yaml)"
  kustomize_edit add resource outside.yaml
  push "Serve clients outside the cluster"
  as_operator "export NAMESPACE=$namespace; $(guide_commands "$guide" /make- |
    sed "/make-certificates/s|~/[^ ]*|$work/tls|; /make-tokens/s|~/[^ ]*|$work/auth|")" > "$work/outside" || die "$(cat "$work/outside")"
  token=$(sed -n 's/^shop: //p' "$work/said" | not_empty token)
  for pod in $(store_names); do
    eventually 240 "$pod has the new certificate and token" in_client "curl -fsS -m 10 --cacert /tmp/ca.crt \
      -H 'Authorization: Bearer $token' --connect-to ::$pod.store-headless.$namespace.svc.cluster.local: \
      https://store.ashlar.example.com:8080/v1/keyspaces/team-a/kv"
  done
  becomes_healthy
  hosts="$(pod_field store-0 '{.status.hostIP}') store.ashlar.example.com team-a.ashlar.example.com"
  eventually 60 "the guide's client succeeds" \
    from_outside "$hosts" "TOKEN=$token; $(guide_commands "$guide" '^(export|ashlar|etcdctl) ')"
  has_said '^hello$'
  [ "$(grep -c ', https://team-a.ashlar.example.com:32379,' "$work/said")" = "$(grep -c ', started,' "$work/said")" ] ||
    die "a member has another URL than the client's: $(cat "$work/said")"
  has_said ', started,'
  seen "ashlar and etcdctl work through node ports, and the members have the client's URL"
  kustomize_edit remove resource outside.yaml
  rm "$(overlay_file outside.yaml)"
  push "No clients outside the cluster"
  [[ $(http DELETE "$team") == 204* ]] || die "the keyspace was not deleted"
}
if [ ! -x "${ETCD:-}" ]; then
  not_run "ETCD does not name the program etcd, with etcdctl beside it"
elif on_test_cluster; then
  serve_outside
fi

[ "$(store_uids)" = "$before" ] || die "a store was restarted"
becomes_healthy
writers_clean
