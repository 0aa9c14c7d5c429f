# Helm: HELM, or one on the PATH; a test cluster gets it from its Go module by the Go command.

helm_up() {
  HELM=${HELM:-$(command -v helm || true)}
  [ -z "$HELM" ] || return 0
  [ -n "$own_cluster" ] && command -v go > /dev/null || return 1
  GOBIN=$work go install helm.sh/helm/v4/cmd/helm@v4.3.2 > "$work/helm.log" 2>&1 || die "no helm: $(tail -3 "$work/helm.log")"
  HELM=$work/helm
}

release_secret() { kn get secret "$1" -o "jsonpath={.data.${2//./\\.}}" | base64 -d; } # SECRET KEY

# The step of the guide that gives a release its certificate.
make_release_certificate() {
  k create namespace "$namespace" > /dev/null
  NAMESPACE=$namespace gitops/components/tls/make-certificates "$work/helm-tls" 2> /dev/null | sh > /dev/null
}

# Gives the client pod the release's token and CA.
connect_to_release() {
  release_secret ashlar-tls ca.crt | feed_client 'cat > /tmp/ca.crt'
  printf '%s\n' 'cacert = /tmp/ca.crt' "header = \"Authorization: Bearer $(release_secret ashlar-auth admin-token)\"" |
    feed_client 'cat > /tmp/curlrc'
  service_scheme=https
}
