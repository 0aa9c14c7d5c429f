# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A new token works on every store without a restart, within its grants. The earlier token stays valid.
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
[ "$(store_uids)" = "$before" ] || die "a store was restarted"
becomes_healthy
writers_clean
