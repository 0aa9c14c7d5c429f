# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout has the variables of the overlay, and the commands
# `release` with AUTO=1: samples the pods after each step, and commits the verdict of canary.awk. Sourced by bin/rollout.
# The repository has all state, so an interrupted run goes on with a new soak of the step that it finds there.

soak_s=${SOAK:-60}
update_revision=unknown
judged_commit=''

auto_release() { # VERSION
  local judged verdict reason figures
  [[ $soak_s =~ ^[1-9][0-9]{0,4}$ ]] || die "SOAK is a number of seconds, such as 60, not '$soak_s'"
  [ "$wait_s" -gt 0 ] || die "AUTO=1 waits for each step: leave out WAIT=0"
  if [ -z "$rollout_file" ] || ! is_running; then
    die "AUTO=1 needs a running environment with a partition: $(printed switch partitioned) comes first"
  fi
  [ "$replicas" -ge 2 ] || die "AUTO=1 compares pods, and $service has only one"
  command -v curl > /dev/null || die "AUTO=1 needs curl"
  reason=$(verdict_on /dev/null) || die "${reason:-awk cannot run bin/canary.awk}; nothing was changed"
  kube -n "$namespace" get statefulset "$service" > /dev/null ||
    die "AUTO=1 watches the pods, and kubectl does not find the StatefulSet $service in the namespace $namespace: set KUBECONFIG"
  again="$(printed release "$1" AUTO=1)$repeated, or $(printed rollback)"
  push_retries=5
  begin
  if [ -n "$resumed" ] && [ "$(last_step)" = "rollback of $1" ]; then
    await
    die "$service $1 was reverted: 'git show' has the figures"
  fi
  start_release "$1"
  if [ "$partition" = 0 ]; then
    read_versions
    [[ $set_by == release || $set_by == rollback ]] ||
      die "commit ${set_in:0:9} has given $service $1 to all pods without a canary, so it cannot be judged; nothing was changed. For a canary: $(printed rollback), then this command again"
    if [ "$(last_step)" != 'promote 0 auto' ]; then
      say "no step is left to judge"
      await
      return
    fi
  fi
  # A revert restores the whole file, and must not undo somebody's edit of it.
  git log -1 --format=%B -- "$version_file" | grep -qxF "Rollout: $service release $1" ||
    die "$service $1 was not set by the command release, or $version_file has changed since, so it cannot be reverted automatically. Nothing was changed; continue with $(printed promote)"
  while :; do
    say "judging $service $version at partition $partition"
    judge
    read -r verdict reason <<< "$judged"
    figures="Partition $partition: $reason."$'\n\n'"${judged#*$'\n'}"
    say "$verdict: $reason"$'\n'"${judged#*$'\n'}"
    [[ $verdict == promote || $verdict == revert ]] ||
      die "$service $version stays at partition $partition, neither promoted nor reverted. To continue: $again"
    begin
    if [ "$verdict" = revert ]; then
      rollback "$figures" "of $1"
      die "$service $1 was reverted: $reason"
    elif [ "$partition" = 0 ]; then
      commit "Accept $service $version" "$figures" "accept $version" "$rollout_file"
      await
      return
    fi
    lower_partition "$figures" auto
  done
}

last_step() { git log -1 --format=%B --grep "^Rollout: $service " | sed -n "s/^Rollout: $service //p"; }

# Others may push during a soak. A change of the release itself ends the run, since the verdict is not about it.
follow_remote() { # after a fetch
  rollout_diff --quiet "$judged_commit" FETCH_HEAD ||
    die "somebody has changed the release during the soak, so the verdict is not applied: git pull, then look what they changed"
  git merge -q --ff-only FETCH_HEAD || die "cannot follow $remote: git pull. To continue: $again"
}

# Samples until there is a verdict, and sets `judged` to the output of canary.awk.
judge() {
  local began=$SECONDS shown=''
  judged_commit=$(git rev-parse HEAD)
  : > "$scratch/observations"
  while :; do
    sample $((SECONDS - began)) >> "$scratch/observations"
    judged=$(verdict_on "$scratch/observations") && [ -n "$judged" ] || judged=$'hold awk has failed to give a verdict\n'
    [[ $judged == 'wait '* ]] || break
    judged=${judged%%$'\n'*}
    [ "$judged" = "$shown" ] || say "${judged#wait }"
    shown=$judged
    if [[ $judged == 'wait soaking'* ]]; then sleep $((soak_s > 60 ? soak_s / 30 : 2)); else sleep 2; fi
  done
  stop_forwards
}

verdict_on() { LC_ALL=C awk -v soak="$soak_s" -v limit="$wait_s" -f "$bin/canary.awk" "$1"; } # OBSERVATIONS

# Sets `update_revision` to the revision that pods of this release have, or to `none` while the StatefulSet has another
# version. The image of a pod cannot tell that, because admission webhooks rewrite it.
read_update_revision() {
  local fields generation observed revision reference stated
  local own=".spec.template.spec.containers[?(@.name==\"$service\")]"
  fields=$(kube -n "$namespace" get statefulset "$service" --request-timeout=10s -o "jsonpath={.metadata.generation}|\
{.status.observedGeneration}|{.status.updateRevision}|{$own.image}|{$own.env[?(@.name==\"ASHLAR_VERSION\")].value}") || return 0
  IFS='|' read -r generation observed revision reference stated <<< "$fields"
  [[ -n $revision && $generation == "$observed" ]] || return 0
  # Some webhooks also replace the tag in the template by a digest. ASHLAR_VERSION has the image as it was committed.
  if [[ ${reference%@*} == *:"$version" || ($reference == *@* && $stated == *:"$version") ]]; then
    update_revision=$revision
  else
    update_revision=none
  fi
}

sample() { # SECONDS
  local pods ordinal pod uid deleted revision ready since restarts waiting side pod_state
  local own="[?(@.name==\"$service\")]" condition='.status.conditions[?(@.type=="Ready")]'
  read_update_revision
  pods=$(kube -n "$namespace" get pods -l "app.kubernetes.io/name=$service" --request-timeout=10s -o "jsonpath={range .items[*]}\
{.metadata.name}|{.metadata.uid}|{.metadata.deletionTimestamp}|{.metadata.labels.controller-revision-hash}|{$condition.status}|\
{$condition.lastTransitionTime}|{.status.containerStatuses$own.restartCount}|{.status.containerStatuses$own.state.waiting.reason}{\"\\n\"}{end}") || pods=unknown
  echo "sample $1"
  for ((ordinal = 0; ordinal < replicas; ordinal++)); do
    pod=$service-$ordinal side=updated
    [ "$ordinal" -ge "$partition" ] || side=other
    IFS='|' read -r _ uid deleted revision ready since restarts waiting <<< "$(grep "^$pod|" <<< "$pods")"
    if [[ $pods == unknown || $update_revision == unknown ]]; then pod_state=unknown
    elif [ -z "$uid" ]; then pod_state=missing
    elif [ -n "$deleted" ]; then pod_state=stopping
    elif [ $side = updated ] && [ "$revision" != "$update_revision" ]; then pod_state=outdated
    elif [[ $waiting == *BackOff ]]; then pod_state=$waiting
    elif [ "$ready" = True ]; then pod_state=ready
    else pod_state=unready
    fi
    echo "pod $pod $side $pod_state ${restarts:-0} ${uid:--} ${since:--}"
    [ "$pod_state" != ready ] || metrics_of "$pod"
  done
}

# A forwarded port needs no token and passes the NetworkPolicy, which the API server's proxy does not.
metrics_of() { # POD
  local forward=$scratch/forward.$1 port='' tries
  if [ ! -f "$forward.pid" ]; then
    : > "$forward.log"
    ${KUBECTL:-kubectl} -n "$namespace" port-forward --address 127.0.0.1 "pod/$1" :management > "$forward.log" 2>&1 &
    echo $! > "$forward.pid"
  fi
  for ((tries = 0; tries < 50; tries++)); do
    port=$(sed -n '1s/^Forwarding from 127.0.0.1:\([0-9]*\) .*/\1/p' "$forward.log")
    if [ -n "$port" ] || ! kill -0 "$(< "$forward.pid")" 2> /dev/null; then break; fi
    sleep 0.2
  done
  if [ -n "$port" ] && curl -fs -m 10 --noproxy 127.0.0.1 -H 'Accept: text/plain' -o "$scratch/metrics" "http://127.0.0.1:$port/q/metrics" &&
    series_of "$1" "$scratch/metrics" > "$scratch/series"; then
    cat "$scratch/series"
  else
    stop_forwards "$1"
  fi
}

series_of() { # POD PAGE: the lines of a metrics page that canary.awk reads
  sed -En "s/^ashlar_(requests_total|request_latency_seconds_bucket|shard_[a-z]+|shard_lag_entries|alarm|coordinator_(applied_index|disk_full|disk_slow))[{ ]/metric $1 &/p" "$2" &&
    echo "metric $1 up 1"
}

stop_forwards() { # [POD]
  local file
  for file in "$scratch"/forward.${1:-*}.pid; do
    [ -f "$file" ] || continue
    kill "$(< "$file")" 2> /dev/null || true
    rm "$file"
  done
}
