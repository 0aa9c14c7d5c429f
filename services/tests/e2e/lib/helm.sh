# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# Helm: HELM, or one on the PATH; a test cluster gets it from its Go module by the Go command.

helm_up() {
  HELM=${HELM:-$(command -v helm || true)}
  [ -z "$HELM" ] || return 0
  [ -n "$own_cluster" ] && command -v go > /dev/null || return 1
  GOBIN=$work go install helm.sh/helm/v4/cmd/helm@v4.3.2 > "$work/helm.log" 2>&1 || die "no helm: $(tail -3 "$work/helm.log")"
  HELM=$work/helm
}

release_secret() { kn get secret "$1" -o "jsonpath={.data.${2//./\\.}}" | base64 -d; } # SECRET KEY

# Gives the client pod the token and the CA that the chart's Job has made.
connect_to_release() {
  eventually 180 "the Job has made the Secrets" kn get secret ashlar-auth ashlar-tls
  release_secret ashlar-tls ca.crt | feed_client 'cat > /tmp/ca.crt'
  printf '%s\n' 'cacert = /tmp/ca.crt' "header = \"Authorization: Bearer $(release_secret ashlar-auth admin-token)\"" |
    feed_client 'cat > /tmp/curlrc'
  service_scheme=https
}

# Runs a script of gitops/components on the release's Secrets, with a folder that has never seen them.
change_secret() { # SCRIPT [OPTION] [ARGUMENT...]
  local script=$1 option=()
  shift
  [[ ${1:-} != --* ]] || { option=("$1"); shift; }
  NAMESPACE=$namespace "gitops/components/$script" "${option[@]}" "$(mktemp -d "$work/copy.XXXXXX")" "$@" 2> "$work/changed" |
    sh > /dev/null || die "$script has failed: $(tail -n 1 "$work/changed")"
}
