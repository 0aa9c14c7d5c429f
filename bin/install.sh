# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# `rollout install`: docs/operations/install.md. It commits nothing. Each step first looks at
# the cluster, so the command can be repeated.

own_manifests=${bin%/*}/gitops
install_key=ashlar/install-check
certificate_days=${DAYS:-365}

install_cluster() { # [--s3-env FILE] [--secrets DIR] [--yes | --no-health-check]
  local s3_env='' secrets_folder=${HOME:-}/ashlar-secrets/$namespace health_check=ask
  local missing_secrets='' auth_secret='' tls_secret='' ready_stores='' named_folder=''
  read_install_options "$@"
  again=$(printed install "$@")
  check_pushed_overlay
  check_destination
  plan_secrets
  plan_health_check

  state='the install is not complete'
  [ "$health_check" != patch ] || patch_health_check
  kube_loud apply --server-side -f "$scratch/bootstrap.yaml" || install_failed "cannot apply $production/bootstrap"
  create_secrets
  if [ "$wait_s" = 0 ]; then
    say "Argo CD installs the cluster; with WAIT=0 nothing is checked. To check it: $again"
    return
  fi

  wait_for has_first_objects
  if uses stop; then
    say "installed, and stopped by production/stop, so no key was written and no backup made. The next step:"
    if has_all_claims; then
      echo "  $(printed switch "$(usual_mode)")  # starts the cluster on the claims that it has"
    else
      echo "  $(printed restore latest)"
    fi
    return
  fi
  wait_for has_server_secrets
  if uses restore; then
    say "installed with production/restore, so no key was written and no backup made. To wait for the data, and end the restore:"
    echo "  $(printed switch recovery) && $(printed switch "$(usual_mode)")"
  else
    await_servers
    check_service
    say "done: the cluster in the namespace $namespace serves"
  fi
  print_connection
}

install_refused() { die "$*. Nothing was changed"; }
install_failed() { die "$*. The install is not complete. To continue: $again"; }

read_install_options() {
  local path
  while [ $# -gt 0 ]; do
    case $1 in
      --yes) [ "$health_check" = skip ] || health_check='patch' ;;
      --no-health-check) health_check=skip ;;
      --s3-env | --secrets)
        [[ -n ${2:-} && $2 != -* ]] || install_refused "$1 needs a path"
        path=$2
        [[ $path == /* ]] || path=$OLDPWD/$path # bin/rollout has changed to the repository's root
        if [ "$1" = --secrets ]; then secrets_folder=${path%/} named_folder=1; else s3_env=$path; fi
        shift
        ;;
      *) install_refused "install has no option '$1', only --s3-env FILE, --secrets DIR, --yes and --no-health-check" ;;
    esac
    shift
  done
}

application_value() { # JSONPATH: of the rendered Application
  select_objects Application "$namespace" < "$scratch/bootstrap.yaml" | fields_of "$1"
}
source_fields='{.spec.source.repoURL} {.spec.source.targetRevision} {.spec.source.path}'
overlay_source() { application_value "$source_fields{\"\\n\"}"; }
object_field() { kube_loud -n "$1" get "$2" --ignore-not-found -o "jsonpath=$3"; } # NAMESPACE OBJECT JSONPATH
secret_file() { object_field "$namespace" "secret/$1" "{.data.${2//./\\.}}" | base64 -d; } # SECRET KEY

# Checks before the first change

# This command decides by the checkout, and Argo CD reads the remote, so both must have the same folder.
check_pushed_overlay() {
  local revision path files
  files=$(git status --porcelain -- "$production")
  [ -z "$files" ] || install_refused "$production has changes that are not committed: commit and push them first"
  files=$(git ls-files --others -- "$production/*.yaml" "$parameters_file")
  [ -z "$files" ] || install_refused "git ignores ${files%%$'\n'*}, so Argo CD cannot read it: add it with git add -f, and push"
  refuse_template
  kube_loud kustomize "$production/bootstrap" > "$scratch/bootstrap.yaml" || install_refused "cannot render $production/bootstrap"
  revision=$(application_value '{.spec.source.targetRevision}') || install_refused "$production/bootstrap renders no Application $namespace"
  path=$(application_value '{.spec.source.path}')
  git fetch -q "$remote" "$revision" || install_refused "cannot fetch $revision, which Argo CD is to follow, from $remote: push it first"
  git diff --quiet FETCH_HEAD HEAD -- "$production" ||
    install_refused "$production differs from $revision of $remote, which Argo CD is to follow: push, merge or pull first"
  if [ ! -d "$path" ] || is_other_overlay "$path"; then
    install_refused "$production/bootstrap names another folder, $path: correct its path"
  fi
  command -v curl > /dev/null || install_refused "curl is needed to check the cluster"
  render_overlay | fields_of '{.kind} {..name} {..secretName}{"\n"}' > "$scratch/names" || install_refused "cannot render $production"
}

# With a wrong context or a name in use, the bootstrap would give a running cluster the manifests of this folder.
check_destination() {
  local wanted followed phase stores takeover="To let $production take it over: kubectl apply --server-side -k $production/bootstrap"
  [[ $(application_value '{.spec.destination.server}{.spec.destination.name}') =~ ^(https://kubernetes.default.svc|in-cluster)$ ]] ||
    install_refused "the Application deploys to another cluster than Argo CD's own: see 'Install step by step' in docs/operations/overlay.md. An upgrade needs only its first two commands"
  say "installing $production into the namespace $namespace, with the kubectl context '$(kube config current-context || true)'"
  wanted=$(overlay_source)
  followed=$(object_field "$argocd" "applications.argoproj.io/$(application)" "$source_fields") ||
    install_refused "cannot read the Applications in $argocd: check the context, and that Argo CD is installed"
  [[ -z $followed || $followed == "$wanted" ]] ||
    die "the Application $(application) follows '$followed', and not '$wanted', so nothing was changed. Check the context. $takeover"
  phase=$(object_field "$namespace" "namespace/$namespace" '{.status.phase}') || install_refused "cannot read the namespace $namespace"
  [ "$phase" != Terminating ] || install_refused "the namespace $namespace is being deleted: wait until it is gone"
  stores=$(object_field "$namespace" statefulset/store '{.metadata.name}:{.status.readyReplicas}') ||
    install_refused "cannot read the StatefulSets in $namespace"
  [[ -z $stores || -n $followed ]] ||
    die "$namespace has a cluster without this Application, perhaps from Helm, so nothing was changed. Check the context. $takeover"
  ready_stores=${stores#*:}
}

# Argo CD's health check

plan_health_check() {
  local present wanted effect="adds Ashlar's health check"
  [ "$health_check" != skip ] || return 0
  if ! present=$(object_field "$argocd" configmap/argocd-cm '{.data}') || ! write_health_patch || ! wanted=$(health_patch --dry-run=client -o 'jsonpath={.data}'); then
    install_refused "cannot read argocd-cm in $argocd: correct argocd= in $production/bootstrap, or add --no-health-check"
  fi
  [ "$present" != "$wanted" ] || health_check=current
  [ "$health_check" = ask ] || return 0
  [[ $present != *health.apps_StatefulSet* ]] || effect="puts Ashlar's health check before YOUR OWN, which still judges other StatefulSets"
  [[ $present != *status.ashlar.dev* ]] || effect="replaces another version of Ashlar's health check, with any edits in Ashlar's part"
  say "a patch of argocd-cm $effect. Without it, Argo CD can show Healthy for a cluster that has no quorum"
  has_terminal || install_refused "there is no terminal to ask: add --yes to patch argocd-cm, or --no-health-check"
  ask 'Patch argocd-cm? [y/N]'
  case $reply in
    [yY] | [yY][eE][sS]) health_check='patch' ;;
    *) say "argocd-cm stays as it is. The patch is $own_manifests/argocd/health.yaml" ;;
  esac
}

present_health_check() { object_field "$argocd" configmap/argocd-cm '{.data.resource\.customizations\.health\.apps_StatefulSet}'; }
health_patch() { kube_loud -n "$argocd" patch configmap argocd-cm --patch-file "$scratch/health.yaml" "$@"; }

# Argo CD has one script for all StatefulSets. Ashlar's last line is for those of others, and an earlier script takes its place.
write_health_patch() {
  local others marker=$'-- The StatefulSets of other applications:\n'
  others=$(present_health_check) || return
  others=${others#*"$marker"}
  [[ -n $others && $others != *status.ashlar.dev* ]] || others='return builtin()'
  { sed '$d' "$own_manifests/argocd/health.yaml"; printf '    %s\n' "${others//$'\n'/$'\n    '}"; } > "$scratch/health.yaml"
}

patch_health_check() {
  local earlier file
  earlier=$(present_health_check) || install_refused "cannot read argocd-cm in $argocd"
  if [ -n "$earlier" ]; then
    file=$(git rev-parse --absolute-git-dir)/health-check-$(date -u +%Y%m%d-%H%M%S).lua
    printf '%s\n' "$earlier" > "$file"
    say "the earlier health check is saved in $file"
  fi
  health_patch || install_refused "cannot patch argocd-cm: leave that to Argo CD's administrator, and add --no-health-check"
}

# Secrets

# Prints the names of Ashlar's Secrets that the rendered objects of these kinds mention. A generated name ends in a hash.
secrets_named_by() { # KIND-PATTERN
  grep -E "^($1) " "$scratch/names" | grep -v '^PushSecret ' | tr ' ' '\n' |
    sed -En '/^ashlar-(auth|tls|s3|s3-source|pull|etcd-clients)(-[a-z0-9]{10})?$/p' | sort -u || true
}

plan_secrets() {
  local name needed declared found uses_s3_env=''
  needed=$(secrets_named_by 'StatefulSet|Deployment|Job|CronJob|ServiceAccount')
  declared=$(secrets_named_by '.*Secret|Certificate')
  # A stopped cluster renders no Job, and its restore will read the bucket.
  if [[ $needed$declared != *ashlar-s3* ]] && uses '(s3|archiver)' && ! uses beside; then needed+=' ashlar-s3'; fi
  for name in $needed; do
    case $name in ashlar-auth*) auth_secret=$name ;; ashlar-tls*) tls_secret=$name ;; esac
    found=$(object_field "$namespace" "secret/$name" '{.metadata.name}') || install_refused "cannot tell whether the Secret $name exists"
    if [ -n "$found" ]; then
      say "the Secret $name exists, and stays as it is"
    elif grep -qxF "$name" <<< "$declared"; then
      say "the Secret $name comes from $production"
    else
      missing_secrets+=" $name"
      case $name in
        ashlar-auth) check_secrets_folder "$name" tokens.json ;;
        ashlar-tls) check_secrets_folder "$name" ca.crt; command -v openssl > /dev/null || install_refused "TLS needs openssl" ;;
        ashlar-s3*) read_s3_env "$name"; uses_s3_env=1 ;;
      esac
    fi
  done
  [[ -n $s3_env && -z $uses_s3_env ]] || return 0
  [[ $needed$declared == *ashlar-s3* ]] || uses beside || install_refused "--s3-env needs the component production/s3 in $list"
  say "$s3_env is not used. To change the bucket's Secret, delete that Secret first"
}

check_secrets_folder() { # SECRET FILE
  local parent=$secrets_folder owner=$secrets_folder/owner
  [[ ${ready_stores:-0} == 0 || -f $secrets_folder/$2 ]] ||
    install_refused "the stores run without the Secret $1, and a new one would lock out their clients. Create it, or name its folder with --secrets. To turn TLS on, stop the cluster first"
  [[ ! -f $owner || $(< "$owner") == "$(overlay_source)" ]] ||
    install_refused "$secrets_folder has the secrets of '$(< "$owner")'. Name another folder with --secrets, or delete $owner if that cluster has moved here"
  [ -n "$named_folder" ] || check_default_folder "$@"
  until [ -e "$parent" ]; do parent=$(dirname "$parent"); done
  [[ -d $parent && -w $parent ]] || install_refused "cannot write to $secrets_folder: name another folder with --secrets"
  [[ $(cd "$parent" && pwd -P)/ != "$root"/* ]] || git check-ignore -q "$secrets_folder/owner" ||
    install_refused "$secrets_folder is in this repository, where it could be committed: name another folder with --secrets"
}

# The folder is only a copy of the Secrets, so it replaces a lost one only when the operator names it. A cluster that is
# rebuilt must not get new secrets by accident either.
check_default_folder() { # SECRET FILE
  if [ -f "$secrets_folder/$2" ]; then
    install_refused "the Secret $1 is missing, so check the context. $secrets_folder has a copy, which would also bring back tokens or a CA that were revoked after it was saved. To use it, add --secrets $(printf %q "$secrets_folder"). For new secrets, name an empty folder"
  elif uses '(stop|restore)' && ! uses beside; then
    install_refused "the Secret $1 is missing, and $secrets_folder has no $2. Name the saved folder with --secrets. If the named folder lacks it too, a new one is made, which all clients then need"
  fi
}

# kubectl keeps quotes and trailing blanks in a value, and fills a bare name from its own environment.
read_s3_env() { # SECRET
  local line
  [ -n "$s3_env" ] ||
    install_refused "the Secret $1 is missing: add --s3-env FILE, with a line NAME=VALUE for ASHLAR_S3_URL, AWS_REGION, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
  sed 's/^[[:space:]]*//; s/[[:space:]]*$//' "$s3_env" > "$scratch/s3.env" || install_refused "cannot read $s3_env"
  line=$(sed -En "/^(#|\$|[A-Za-z_][A-Za-z0-9_]*=[^\"'[:space:]]*\$)/!=" "$scratch/s3.env")
  [ -z "$line" ] || install_refused "line ${line%%$'\n'*} of $s3_env must be NAME=VALUE, without export, quotes or blanks"
  grep -qE '^ASHLAR_S3_URL=(s3|https?)://.' "$scratch/s3.env" || install_refused "$s3_env needs a line ASHLAR_S3_URL=https://HOST/BUCKET/PREFIX"
  ! grep -q '^ASHLAR_S3_URL=http://' "$scratch/s3.env" || grep -qx PLAIN_HTTP=true "$scratch/s3.env" ||
    install_refused "with http://, every value would reach the bucket unencrypted. Use https://, or add the line PLAIN_HTTP=true to $s3_env"
}

create_secrets() {
  local name others=''
  for name in $missing_secrets; do
    case $name in
      ashlar-auth)
        provide_tokens || install_failed "cannot make the tokens in $secrets_folder"
        create_secret "$name" --from-file="$secrets_folder"/{tokens.json,peer-token,backup-token}
        ;;
      ashlar-tls)
        provide_certificate || install_failed "cannot make the certificate in $secrets_folder"
        create_secret "$name" --from-file="$secrets_folder"/{ca.crt,tls.crt,tls.key}
        ;;
      ashlar-s3*) create_secret "$name" --from-env-file="$scratch/s3.env" ;;
      *) others+=" $name" ;;
    esac
  done
  [ -z "$others" ] || install_failed "create these Secrets in $namespace yourself (docs/operations/overlay.md#secrets):$others"
}

# Unlike `apply`, `create` fails if somebody else has made the Secret meanwhile.
create_secret() { kube_loud -n "$namespace" create secret generic "$@" || install_failed "cannot create the Secret $1"; }

claim_secrets_folder() (
  umask 077
  mkdir -p "$secrets_folder" && overlay_source > "$secrets_folder/owner"
)

# tokens.json moves last, so an interrupted run leaves no hash without its token.
provide_tokens() {
  claim_secrets_folder || return
  if [ -f "$secrets_folder/tokens.json" ]; then
    say "using these tokens of $secrets_folder. Remove any that were revoked after it was saved:"
    "$own_manifests/components/auth/make-tokens" --offline --list "$secrets_folder"
    return
  fi
  say "making new tokens in $secrets_folder"
  "$own_manifests/components/auth/make-tokens" --offline "$scratch/tokens" admin:admin 2> "$scratch/issued" &&
    (umask 077 && sed -n 's/^admin: //p' "$scratch/issued" | tr -d '\n' > "$scratch/tokens/admin-token") &&
    mv "$scratch"/tokens/*-token "$scratch/tokens/tokens.json" "$secrets_folder/"
}

provide_certificate() {
  claim_secrets_folder || return
  [ -f "$secrets_folder/ca.crt" ] || say "making a new CA in $secrets_folder"
  if openssl x509 -checkend 86400 -in "$secrets_folder/tls.crt" > /dev/null 2>&1; then
    say "using the certificate in $secrets_folder"
  elif [[ -f $secrets_folder/ca.crt && ! -f $secrets_folder/ca.key ]]; then
    install_failed "$secrets_folder has a CA without its key, and no valid tls.crt: put one there"
  elif ! NAMESPACE=$namespace DOMAIN=$(parameter clusterDomain) DAYS=$certificate_days ROTATE='' \
    "$own_manifests/components/tls/make-certificates" --offline "$secrets_folder" > "$scratch/certified" 2>&1; then
    cat "$scratch/certified" >&2
    return 1
  fi
}

# Checks of the new cluster

has_first_objects() {
  local said
  ! kube -n "$namespace" get statefulset/store statefulset/coordinator pvc/backup -o name > /dev/null || return 0
  said=$(object_field "$argocd" "applications.argoproj.io/$(application)" '{.status.conditions[*].message}{.status.operationState.message}' 2>&1)
  trouble="waiting for Argo CD to create the StatefulSets and the claim 'backup'${said:+: $said}"
  return 1
}

has_server_secrets() {
  local name
  for name in $auth_secret $tls_secret; do
    trouble="waiting for the Secret $name, which $production declares; its controller must be running"
    kube -n "$namespace" get "secret/$name" -o name > /dev/null || return
  done
}

# A cluster that has backups was installed before, so its keys are left alone.
check_service() {
  local value forward_failure=''
  value="written by rollout install at $(date -u +%Y-%m-%dT%H:%M:%SZ)"
  prepare_requests || install_failed "cannot read the token of the Jobs or the CA from the Secrets"
  wait_for key_request '200|404'
  if uses beside; then
    say "this is a copy of another cluster, so no key was written and no backup made"
    return
  fi
  ! uses s3 || again+="  # to change the bucket's Secret, first: kubectl -n $namespace delete secret ashlar-s3"
  read_backups
  if [ -n "$backups" ]; then
    if uses s3 && ! grep -qE '[ ,]bucket ' <<< "$backups"; then
      install_failed "no backup has reached the bucket. Once the credentials may write there, run $(printed backup)"
    fi
    refuse_public_backup "$(awk '$3 ~ /bucket/ { print $5; exit }' <<< "$backups")"
    say "backups exist, so no key was written and no backup made"
    warn_of_missing_backup
    return
  fi
  wait_for key_request '200|201' '?ttl=1h' -X PUT -H 'Content-Type: text/plain' --data-binary "$value"
  wait_for key_request 200
  [ "$(< "$scratch/response")" = "$value" ] || install_failed "the key $install_key does not have the value that was just written"
  say "wrote and read the key $install_key, which expires in an hour"
  make_backup
  ! uses s3 || refuse_public_backup "$(basename "$(job_reported file)")"
}

# An s3:// address does not name its server, and a bucket that this machine cannot reach passes.
refuse_public_backup() { # NAME of a backup in the bucket
  local url
  url=$(secret_file ashlar-s3 ASHLAR_S3_URL) || true
  [[ -n $1 && $url == http* && $(curl -q -s -m 10 -r 0-0 -o /dev/null -w '%{http_code}' "${url%/}/$1") == 206 ]] || return 0
  install_failed "${url%/}/$1 can be read without credentials, and backups have every value. Block the bucket's public access"
}

# The token goes into a file, since other users can read a command's arguments.
prepare_requests() {
  local token=''
  [ -z "$auth_secret" ] || token=$(secret_file "$auth_secret" backup-token) || return
  echo "${token:+Authorization: Bearer $token}" > "$scratch/authorization"
  [ -z "$tls_secret" ] || secret_file "$tls_secret" ca.crt > "$scratch/ca.crt"
}

# Uses the host name that the Jobs use, since a company's certificate may lack localhost.
key_request() { # STATUS-PATTERN [QUERY CURL-OPTION...]
  local forward=$scratch/forward.install port status
  if [ ! -f "$forward.pid" ]; then
    : > "$forward.log"
    ${KUBECTL:-kubectl} -n "$namespace" port-forward --address 127.0.0.1 service/store :8080 > "$forward.log" 2>&1 &
    echo $! > "$forward.pid"
  fi
  port=$(sed -n 's/^Forwarding from 127.0.0.1:\([0-9]*\) .*/\1/p' "$forward.log")
  if [ -z "$port" ]; then
    trouble=${forward_failure:-forwarding a port to the stores}
    ! kill -0 "$(< "$forward.pid")" 2> /dev/null || return 1
    trouble="cannot reach the stores: $(tail -n 1 "$forward.log")"
  elif status=$(curl -q -sS -m 15 --noproxy '*' --connect-to "store:8080:127.0.0.1:$port" ${tls_secret:+--cacert "$scratch/ca.crt"} \
    -H "@$scratch/authorization" -o "$scratch/response" -w '%{http_code}' "${@:3}" \
    "http${tls_secret:+s}://store:8080/v1/kv/$install_key${2:-}" 2> "$scratch/curl.log"); then
    [[ $status != 40[13] ]] || install_failed "the stores refuse backup-token of the Secret $auth_secret: it needs the role admin in tokens.json"
    trouble="the stores respond with $status: $(head -c 300 "$scratch/response")"
    [[ $status =~ ^($1)$ ]]
    return
  else
    trouble="cannot reach the stores: $(head -n 1 "$scratch/curl.log")"
  fi
  forward_failure=$trouble
  stop_forward
  return 1
}

stop_forward() {
  local file=$scratch/forward.install.pid
  [ -f "$file" ] || return 0
  kill "$(< "$file")" 2> /dev/null || true
  rm "$file"
}

# How to connect. The folder counts only where it matches the cluster's Secrets.

has_admin_token() {
  local hash
  [[ -n $auth_secret && -s $secrets_folder/admin-token ]] || return 1
  hash=$({ sha256sum 2> /dev/null || shasum -a 256; } < "$secrets_folder/admin-token")
  [[ $(secret_file "$auth_secret" tokens.json) == *"${hash%% *}"* ]]
}

print_connection() {
  local folder scheme=http${tls_secret:+s} own_files='' own_ca='' domain
  folder=$(printf %q "$secrets_folder") domain=$(parameter clusterDomain)
  echo "Pods connect to $scheme://store.$namespace.svc:8080, and etcd's clients to its port 2379. From this machine:"
  echo "  kubectl -n $namespace port-forward service/store 8080:8080 &"
  if has_admin_token; then
    own_files=1
    echo "  export ASHLAR_TOKEN=\$(cat $folder/admin-token)"
  else
    echo "  export ASHLAR_TOKEN=...     # one of your tokens"
  fi
  if [ -n "$tls_secret" ] && secret_file "$tls_secret" ca.crt | cmp -s - "$secrets_folder/ca.crt"; then
    own_files=1 own_ca=1
    echo "  export ASHLAR_ENDPOINT=https://localhost:8080 ASHLAR_CA_FILE=$folder/ca.crt"
  elif [ -n "$tls_secret" ]; then
    echo "  export ASHLAR_ENDPOINT=https://localhost:8080 ASHLAR_CA_FILE=\$(mktemp)"
    echo "  kubectl -n $namespace get secret $tls_secret -o 'jsonpath={.data.ca\\.crt}' | base64 -d > \"\$ASHLAR_CA_FILE\""
  fi
  echo "  echo \"Authorization: Bearer \$ASHLAR_TOKEN\" | curl --retry 5 --retry-connrefused${tls_secret:+ --cacert \"\$ASHLAR_CA_FILE\"} -H @- $scheme://localhost:8080/v1/kv"
  [ -z "$own_files" ] || echo "Keep a safe copy of $secrets_folder, and renew it after each change: backups contain no tokens or certificates."
  if [[ -n $own_ca && -f $secrets_folder/ca.key ]]; then
    echo "The certificate expires on $(secret_file "$tls_secret" tls.crt | openssl x509 -noout -enddate | cut -d = -f 2). Renew it before then, in the context '$(kube config current-context)':"
    printf '  NAMESPACE=%s%s DAYS=%s %q %s | sh\n' "$namespace" "${domain:+ DOMAIN=$domain}" "$certificate_days" \
      "$own_manifests/components/tls/make-certificates" "$folder"
  fi
}
