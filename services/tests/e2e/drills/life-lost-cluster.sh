# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# The namespace is lost under load, with all its claims and the Application. The runbook's commands rebuild the cluster
# from git, the bucket and the saved Secrets. After a second loss the archive has two timelines, and the command asks.
# It must run before any other restore.
# Environment: production
in_production || return 0
on_test_cluster || return 0
withdraw_bad_tag
put "$(service_url)" life/nightly saved
rollout backup

home=$work/home-after-loss
mkdir -p "$home/ashlar-secrets/ashlar"
cp "$work"/auth/* "$work"/tls/* "$home/ashlar-secrets/ashlar"
printf '%s\n' "ASHLAR_S3_URL=$S3_URL" PLAIN_HTTP=true "AWS_ACCESS_KEY_ID=$S3_KEY_ID" "AWS_SECRET_ACCESS_KEY=$S3_SECRET" > "$home/ashlar-s3.env"
commands=$(sed -n '/^## The Kubernetes cluster is lost/,/^## /s/^    \(.*rollout .*\)/\1/p' docs/operations/restore.md |
  not_empty "commands in the guide")

for round in 1 2; do
  load_pause=0.2 load_start "lost-$round"
  eventually 240 "the archive has the load" archived_beyond $(($(date +%s) + 16))
  cluster=$(cluster_view | grep -o '"cluster_id":"[0-9a-f]\{8\}' | sed -n '1s/.*"//p')
  ka delete "applications.argoproj.io/$namespace" "appprojects.argoproj.io/$namespace" > /dev/null
  kn delete statefulsets,deployments,replicasets --all --cascade=orphan > /dev/null
  # As in a power failure, the archiver cannot upload its last writes.
  node=$(kn get pods -l app.kubernetes.io/name=store-archiver -o 'jsonpath={.items[0].spec.nodeName}')
  container=$(kn get pods -l app.kubernetes.io/name=store-archiver -o 'jsonpath={.items[0].status.containerStatuses[0].containerID}')
  "$TEST_TOOLS/cluster/cluster" node-exec "$node" ctr -n k8s.io tasks kill -s SIGSTOP "${container##*/}"
  lost_at=$(date +%s)
  kn delete pods --all --grace-period=1 > /dev/null
  in_client "touch /tmp/lost-$round.stop"
  k delete namespace "$namespace" > /dev/null

  began=$(now_ms) responses=("$namespace")
  [ $round = 1 ] || responses=("$cluster-1" "$namespace")
  HOME=$home on_terminal "set -e; $commands" "${responses[@]}" | tee "$work/said"
  [ $round = 1 ] || grep -q 'Which timeline' "$work/said" || die "the command has not asked for a timeline"
  becomes_healthy

  # The log has the second in which each response came.
  eventually 60 "the load has ended" in_client "[ -e /tmp/lost-$round.done ]"
  in_client "cd /tmp; awk '\$(NF - 1) < $lost_at - 15' lost-$round.log > early; mv early lost-$round.log"
  echo "lost-$round" >> "$work/logged"
  all_stages_are_there
  reads "$(service_url)" life/nightly saved
  end=$(grep -o -m 1 'verified; the state of [^,]*' "$work/said")
  seen "rebuilt in $(ms_since "$began"), with the writes until $((lost_at - $(date -d "${end##* }" +%s))) s before the loss"
done
k label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted > /dev/null
