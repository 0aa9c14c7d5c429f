# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run and ../demo
# ENVIRONMENT=production: the installation of docs/operations/install.md, in a repository of its own and in another
# namespace, with TLS, S3 and the archiver. As in a company, it has labels, the namespace enforces `restricted`, and
# `kustomize edit` rewrites its file.
# On a cluster of your own, BASE_URL and BASE_REF name Ashlar's repository, and Argo CD needs the health check.

namespace=kv service_scheme=https

overlay_folder() { echo "$namespace"; }
kustomize_edit() { # ARGUMENT...: in the overlay, not yet committed
  local program=(kustomize)
  command -v kustomize > /dev/null || program=("$(realpath "$TEST_TOOLS/argocd/argocd")" kustomize)
  (cd "$(overlay_file .)" && "${program[@]}" edit "$@")
}
component_entry() { # NAME: below production, or a path below gitops
  local path=$1
  [[ $path == */* ]] || path=production/$path
  sed -n "s|^ *- \(.*\)/production/base|\1/$path|p" "$(overlay_file kustomization.yaml)"
}
component_on() { kustomize_edit add component "$(component_entry "$1")"; }
component_off() { edit kustomization.yaml "\|^ *- .*/$1?|d"; } # Kustomize has no command for this

set_version() { kustomize_edit set image "ashlar/$1=$REGISTRY/ashlar/$1:$2"; }
current_version() { sed -n "\|^- name: ashlar/$1\$|,/newTag/s|^  newTag: ||p" "$(overlay_file kustomization.yaml)" | tr -d "\"'"; }
move_to() { rollout switch "${1/production/automatic}"; } # NAME: of an overlay, whose component this folder takes

# Publishes the manifests of a checkout as the remote base.
publish_base() { # CHECKOUT VERSION
  local url source
  source=$(mktemp -d "$work/base.XXXXXX")
  "$TEST_TOOLS/argocd/argocd" repo-create ashlar > /dev/null
  url=$("$TEST_TOOLS/argocd/argocd" repo-url ashlar)
  BASE_URL=http://git.test/ashlar.git BASE_REF=v$2
  new_repository "$source" "$url"
  cp -r "$1/gitops" "$source/"
  git -C "$source" add -A
  git -C "$source" commit -q --allow-empty -m "Ashlar $2"
  git -C "$source" push -q --force origin HEAD:main "HEAD:refs/tags/$BASE_REF"
  # Only Argo CD knows the host git.test, and kubectl reads the base too.
  export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=url.$url.insteadOf GIT_CONFIG_VALUE_0=$BASE_URL
}

make_overlay() { # COMPONENT...
  (cd "$(deployed)" && NAMESPACE=$namespace REPO_URL=$GIT_URL BASE_URL=${BASE_URL:-} BASE_REF=${BASE_REF:-} TAG=$built_version \
    "$repository/gitops/production/make-overlay" "$namespace" "$REGISTRY" "$@")
}

# The overlay, not yet committed.
write_overlay() {
  # The drills run five stores on three nodes, and drain one. Release 0.7.0 shares nodes without an option.
  # shellcheck disable=SC2046 # one word or none
  make_overlay tls s3 archiver $(grep -om1 -- --shared-nodes "$repository/gitops/production/make-overlay")
  edit kustomization.yaml 's|^configMapGenerator:|&\n  - {name: settings, literals: [ASHLAR_ELECTION_MS=1500]}|'
  edit settings.yaml '1,/^---/s|env: \[\].*|envFrom: [{configMapRef: {name: settings}}]|'
  edit pods.yaml 's|labels: {}|labels: {team: storage}|'
  kustomize_edit add label --without-selector app.kubernetes.io/part-of:ashlar team:storage
}

deploy_up() {
  [ -z "$own_cluster" ] || k label nodes --all topology.kubernetes.io/zone- > /dev/null
  new_repository "$(deployed)" "$GIT_PUSH_URL"
  [ -n "${uninstalled:-}" ] || install_overlay "$repository" "$built_version"
}

# Installs by the single steps, which every release has. The drill life-install runs `rollout install`.
install_overlay() { # CHECKOUT VERSION
  local -x NAMESPACE=$namespace
  [ -z "$own_argocd" ] || publish_base "$1" "$2"
  repository=$1 built_version=$2 write_overlay
  prepare_automatic
  [ "$1" = "$repository" ] || ka patch configmap argocd-cm --patch-file "$1/gitops/argocd/health.yaml" > /dev/null
  push "Install Ashlar"
  k get namespace "$namespace" > /dev/null 2>&1 || k create namespace "$namespace" > /dev/null
  k label namespace "$namespace" --overwrite pod-security.kubernetes.io/enforce=restricted > /dev/null
  deploy_began=$(now_ms)
  k apply --server-side -k "$(overlay_file bootstrap)" > /dev/null
  "$1/gitops/components/auth/make-tokens" "$work/auth" admin:admin 2> "$work/tokens" | sh > /dev/null
  "$1/gitops/components/tls/make-certificates" "$work/tls" 2> /dev/null | sh > /dev/null
  s3_secret
  admin_token=$(sed -n 's/^admin: //p' "$work/tokens")
  uninstalled=''
  connect_client "$work/tls/ca.crt"
  eventually 600 "the stores are ready" kn rollout status statefulset/store --timeout=60s
  # The stores are ready before the Job init has let the cluster form.
  eventually 300 "the first read" in_client "curl -fsS -m 10 -o /dev/null -K /tmp/curlrc $(service_url)/v1/kv"
}

connect_client() { # CA-FILE
  client_up
  feed_client 'cat > /tmp/ca.crt' < "$1"
  printf '%s\n' "header = \"Authorization: Bearer $admin_token\"" 'cacert = /tmp/ca.crt' | feed_client 'cat > /tmp/curlrc'
}

# For drills that install Ashlar themselves: removes the cluster, its folder, its secrets and its bucket.
uninstall() {
  [ -z "${uninstalled:-}" ] || return 0
  remove_cluster
  rm -rf "$(overlay_file '')" "$work"/{auth,tls,logged}
  push "Remove the cluster"
  [ -z "$s3_server" ] || s3_down
  uninstalled=1
}

guide_commands() { sed -n 's/ *# .*//; s/^    \+//p' "$1" | grep -E -- "$2" || die "$1 has no command with '$2'"; } # PAGE PATTERN

# Runs commands in the user's repository, with a home folder of their own. With a REPLY, they have a terminal.
as_operator() { # COMMANDS [REPLY]
  local shell=(bash -ec "${1:?no command}")
  [ $# = 1 ] || shell=(script -qec "$1" /dev/null)
  kubectl_as_program
  mkdir -p "$work/home"
  (cd "$(deployed)" && env -u KUBECTL -u BASE_REF HOME="$work/home" PATH="$work/operator:$PATH" SHELL="$BASH" \
    ASHLAR="$repository" REPO_URL="$GIT_URL" "${shell[@]}" <<< "${2:-}") 2>&1 | sed -u 's/\r//g' | tee "$work/said" || die "'$1' has failed"
}
# Runs commands as a client on this machine, with `ashlar` and etcdctl, and with a file /etc/hosts of their own. Needs root.
from_outside() { # HOSTS COMMANDS
  { cat /etc/hosts; echo "$1"; } > "$work/hosts"
  # shellcheck disable=SC2016 # the inner shell expands them
  (cd "$work/tls" && HOME=$work/home PATH=$repository/services/tools/cli/target:$repository/bin:$(dirname "${ETCD:-.}"):$PATH \
    no_proxy='*' NO_PROXY='*' unshare --mount bash -ec 'mount --bind "$0" /etc/hosts; eval "$1"' "$work/hosts" "$2") 2>&1 |
    tee "$work/said"
}
has_said() { grep -qE -- "$1" "$work/said" || die "'$1' is missing in the output above"; } # PATTERN

secret_versions() { kn get secrets -o 'jsonpath={.items[*].metadata.resourceVersion}' | not_empty Secrets; }
has_current_health_check() {
  local result
  result=$(ka patch configmap argocd-cm --patch-file gitops/argocd/health.yaml --dry-run=server -o 'jsonpath={.data}') || die "cannot read argocd-cm"
  [ "$result" = "$(ka get configmap argocd-cm -o 'jsonpath={.data}')" ]
}
