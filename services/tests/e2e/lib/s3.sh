# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run, and sets variables for the drills
# S3-compatible storage for the test cluster: SeaweedFS on this machine (WEED names its program). It checks signatures.

s3_server=''

s3_up() { # sets S3_URL, S3_KEY_ID, S3_SECRET
  local address port=${S3_PORT:-8333}
  command -v "${WEED:-weed}" > /dev/null || die "no SeaweedFS: set WEED, or install seaweedfs from conda-forge"
  address=$(k get endpoints kubernetes -o 'jsonpath={.subsets[0].addresses[0].ip}') # this machine, as pods see it
  rm -rf "$work/s3" # of an earlier drill
  mkdir -p "$work/s3"
  echo '{"identities": [{"name": "drill", "actions": ["Admin", "Read", "Write", "List"],
    "credentials": [{"accessKey": "drill", "secretKey": "secret"}]},
    {"name": "reader", "actions": ["Read", "List"], "credentials": [{"accessKey": "reader", "secretKey": "secret"}]}]}' > "$work/s3.json"
  "${WEED:-weed}" server -dir="$work/s3" -ip=127.0.0.1 -master.peers=none -master.telemetry=false -master.volumeSizeLimitMB=64 \
    -master.port=$((port + 1)) -volume.port=$((port + 2)) -filer.port=$((port + 3)) -volume.max=100 -volume.minFreeSpace=0 \
    -s3 -s3.config="$work/s3.json" -s3.ip.bind="$address" -s3.port="$port" -s3.port.iceberg=0 > "$work/s3.log" 2>&1 &
  s3_server=$!
  eventually 60 "SeaweedFS has the bucket" \
    curl -fs -o /dev/null --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 -u drill:secret -X PUT "http://$address:$port/backups"
  S3_URL=http://$address:$port/backups/drill S3_KEY_ID=drill S3_SECRET=secret
}

s3_down() {
  kill -KILL "$s3_server"
  s3_server=''
  unset S3_URL
}

# Creates the Secret ashlar-s3, for the bucket of S3_URL or else for a new server.
s3_secret() {
  if [ -z "${S3_URL:-}" ]; then
    [ -n "$own_cluster" ] || die "no storage: set S3_URL, S3_KEY_ID and S3_SECRET"
    s3_up
  fi
  kn create secret generic ashlar-s3 --from-literal=ASHLAR_S3_URL="$S3_URL" --from-literal=AWS_ACCESS_KEY_ID="$S3_KEY_ID" \
    --from-literal=AWS_SECRET_ACCESS_KEY="$S3_SECRET" --dry-run=client -o yaml | k apply -f - > /dev/null
}

archive_field() { http GET "$(service_url)/v1/cluster?live=true" | grep -o '"archive":{[^}]*}' | grep -o "\"$1\":[0-9]*" | cut -d : -f 2; }
archived_beyond() { # SECONDS since 1970
  local end
  end=$(archive_field to_ms) || true
  [ "${end:-0}" -gt "$1"000 ] || { echo "the archive ends at ${end:-nothing}"; return 1; }
}
