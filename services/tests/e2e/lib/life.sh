# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The drills life-* are the stages of one installation's life. Each also runs alone, after first-sync.

good_tag='' # the tag that runs while git has a rejected one

in_production() { [ "$ENVIRONMENT" = production ] || { not_run "it needs ENVIRONMENT=production"; return 1; }; }

# Starts a client of each API.
writers_start() {
  local load_api load_pause=0.3
  for load_api in http etcd; do load_start "$drill-$load_api"; done
}

writers_clean() {
  load_clean "$drill-http"
  load_clean "$drill-etcd"
}

# For stages in which a bad canary refuses the requests that reach it.
writers_lose_nothing() {
  local api
  for api in http etcd; do
    load_stop "$drill-$api"
    no_write_lost
  done
}

stage_begin() {
  writers_start
  withdraw_bad_tag
}

all_stages_are_there() {
  local names name
  names=$(not_empty "loads to read back" < "$work/logged")
  for name in $names; do
    load_verify "$name"
    no_write_lost
  done
}

back_up_now() { # JOB
  kn create job "$1" --from=cronjob/backup > /dev/null
  kn wait --for=condition=Complete "job/$1" --timeout=300s > /dev/null || die "no backup: $(kn logs "job/$1" --tail=5)"
}

# The journal tells a cluster that started from a checkpoint from one that got a logical or a converted backup.
was_seeded() { eventually 60 "the journal has the seeding" journal_has 'seed the cluster from checkpoint'; }
journal_has() { # TEXT
  local events
  events=$(http GET "${service_scheme:-http}://coordinator.$namespace.svc.cluster.local:8080/v1/events?after=0&limit=1000")
  [[ $events == *"$1"* ]] || { grep -o '"[^"]*restore[^"]*"' <<< "$events"; return 1; }
}

store_names() { seq -f 'store-%g' 0 $(($(set_field '{.spec.replicas}') - 1)); }
store_uids() { kn get pods -l app.kubernetes.io/name=store -o 'jsonpath={.items[*].metadata.uid}' | not_empty stores; }
stores_serve() { on_version "$(store_names | sed 's/store-//')" "$1" || die "not all stores serve with $1"; } # TAG

health_is() { # HEALTH: at the newest commit
  local state
  state=$(app_state)
  [[ $state == "Synced $1 $(head_commit) "* ]] || { echo "$state"; return 1; }
}

condition_is() { # HEALTH PATTERN of `CAUSE: MESSAGE`
  local a='.metadata.annotations.status\.ashlar\.dev' text
  text=$(kn get statefulset coordinator -o "jsonpath={$a/health-cause}: {$a/health-message}")
  echo "$text"
  [[ $text =~ $2 ]] && health_is "$1"
}
argocd_shows() { # HEALTH PATTERN
  local began
  began=$(now_ms)
  eventually 60 "Argo CD shows $1 for $2" condition_is "$1" "$2"
  seen "$1 after $(ms_since "$began"): $(condition_is "$1" "$2")"
}

status_matches() { # PATTERN, of the view that `ashlar status` gets
  local view
  view=$(http GET "$(service_url)/v1/cluster?live=true")
  [[ $view =~ $1 ]] || { echo "${view##*\"archive\"}"; return 1; }
}

claims_have_grown() {
  local pods pod size wanted
  pods=$(store_names | not_empty stores) || return
  wanted=$(sed -n 's|.*disk-size: \([^ ]*\).*|\1|p' "$(overlay_file settings.yaml)")
  for pod in $pods; do
    size=$(kn get pvc "data-$pod" -o 'jsonpath={.status.capacity.storage}')
    [ "$size" = "$wanted" ] || { echo "the claim of $pod has $size, and not $wanted"; return 1; }
  done
}

# As soon as Argo CD shows Healthy, the cluster must be what git says.
becomes_healthy() {
  wait_app store 600
  stores_serve "$(current_version store)"
  claims_have_grown || die "Argo CD shows Healthy before the claims have grown"
}

# Leaves the rejected tag in git.
push_bad_tag() {
  local others
  good_tag=$(current_version store) others=$(old_pods)
  push_version ASHLAR_VALUE_BYTES_MAX=1
  is_taken_back "$good_tag" "$others" .
  eventually 120 "Argo CD shows the rejection" health_is Degraded
}

withdraw_bad_tag() {
  [ -n "$good_tag" ] || return 0
  set_version store "$good_tag"
  push "Back to $good_tag"
  good_tag=''
  becomes_healthy
}

drain_and_uncordon() { # NODE
  cordon "$1"
  k drain "$1" --ignore-daemonsets --delete-emptydir-data --pod-selector=app.kubernetes.io/part-of=ashlar --timeout=400s \
    > "$work/drain" 2>&1 || die "the drain of $1 has failed: $(tail -3 "$work/drain")"
  uncordon "$1"
}

# For drills that use Argo CD's command line, or a feature of the test cluster.
on_test_cluster() { [[ -n $own_cluster && -n $own_argocd ]] || { not_run "it needs the cluster and Argo CD of TEST_TOOLS"; return 1; }; }
argocd_cli() { "$TEST_TOOLS/argocd/argocd" cli "$@"; }

delete_with_objects() { # APPLICATION
  ka patch "applications.argoproj.io/$1" --type merge \
    -p '{"metadata": {"finalizers": ["resources-finalizer.argocd.argoproj.io"]}}' > /dev/null
  ka delete "applications.argoproj.io/$1" --timeout=700s > /dev/null
}

apply_bootstrap() { k apply --server-side --force-conflicts -k "$(overlay_file bootstrap)" > /dev/null; }
claim_uids() { kn get pvc -o 'jsonpath={.items[*].metadata.uid}' | not_empty claims; }
