# Helm: HELM, or one on the PATH; a test cluster gets it from its Go module by the Go command.

helm_up() {
  HELM=${HELM:-$(command -v helm || true)}
  [ -z "$HELM" ] || return 0
  [ -n "$own_cluster" ] && command -v go > /dev/null || return 1
  GOBIN=$work go install helm.sh/helm/v4/cmd/helm@v4.3.2 > "$work/helm.log" 2>&1 || die "no helm: $(tail -3 "$work/helm.log")"
  HELM=$work/helm
}
