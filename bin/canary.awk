# The verdict on one step of a release, as a pure function of what was observed. Its cases are in
# services/tests/canary-verdicts.txt.
#
#   awk -v soak=SECONDS -v limit=SECONDS -f bin/canary.awk OBSERVATIONS
#
# The observations are samples, the oldest first:
#
#   sample SECONDS                                  since the step began
#   pod NAME SIDE STATE RESTARTS UID READY-SINCE    one for each pod of the StatefulSet
#   metric NAME SERIES VALUE                        a line of the pod's /q/metrics; none if the page could not be read
#
# SIDE is `updated` from the partition up, and `other` below it. STATE is ready, unready, stopping, missing, outdated
# (still on the old version), unknown (kubectl has failed), CrashLoopBackOff or ImagePullBackOff.
# READY-SINCE changes whenever the readiness does.
#
# The first line of the output is the verdict and its reason. A table of the figures follows.
#
#   wait      take another sample
#   promote   all pods were ready for `soak` seconds, and the updated ones did no worse than the others
#   revert    the new version is at fault
#   hold      evidence is missing, a disk has an alarm, or the other pods fail; the new version may not be to blame
#
# The environment variable CANARY_NAME sets the threshold NAME. An invalid value is reported with exit code 2.

BEGIN {
  MIN_REQUESTS = setting("MIN_REQUESTS", 50, 1, 1000000) # on each side; with fewer, refusals and latency are noise
  MIN_ERRORS = setting("MIN_ERRORS", 5, 1, 1000000)      # fewer may be a change of the leader
  FAILED_MARGIN = setting("FAILED_MARGIN", 0.01, 0, 1)   # above the others' share
  REFUSED_MAX = setting("REFUSED_MAX", 0.9, 0, 1)        # when the others have too few requests to compare with
  FAILED_MAX = setting("FAILED_MAX", 0.05, 0, 1)         # whatever the others do: an updated leader can make all fail
  REFUSED_MARGIN = setting("REFUSED_MARGIN", 0.10, 0, 1) # wide: a client with a wrong token may be on the canary
  LATENCY_FACTOR = setting("LATENCY_FACTOR", 3, 1, 1000)
  LATENCY_MARGIN = setting("LATENCY_MARGIN", 0.1, 0, 10) # seconds; a new pod is a follower with cold caches
  LAG_MAX = setting("LAG_MAX", 10, 1, 100000)            # seconds
  LAG_ENTRIES_MAX = setting("LAG_ENTRIES_MAX", 1000, 1, 1000000000)
  KEYS = "" # in place of a method: all requests for keys together
  REQUIRE_TRAFFIC = setting("REQUIRE_TRAFFIC", 0, 0, 1)
  REPLICATION_FACTOR = setting("REPLICATION_FACTOR", 3, 1, 999)
  OUTCOME_COUNT = split("ok refused unavailable unknown error", OUTCOMES, " ")
}

function setting(name, usual, least, most,    text) {
  text = ENVIRON["CANARY_" name] ""
  if (text == "") return usual
  if (text !~ /^[0-9]*[.]?[0-9]+$/ || text + 0 < least || text + 0 > most)
    invalid = "CANARY_" name " is a number from " least " to " most ", not '" text "'"
  return text + 0
}

$1 == "sample" { at[++samples] = $2 + 0 }

$1 == "pod" {
  if (!($2 in side)) pods[++pod_count] = $2
  side[$2] = $3
  state[samples, $2] = $4; restarts[samples, $2] = $5 + 0; uid[samples, $2] = $6; since[samples, $2] = $7
}

$1 == "metric" {
  scraped[samples, $2] = 1
  if ($3 ~ /^ashlar_shard_/) has[samples, $2, "replica"] = 1
  if ($4 !~ /^[0-9]/) next # NaN
  # Locks and watches wait for other clients, so their latency says nothing about the store.
  for_keys = label("kind") !~ /^(lock|watch|other)$/
  if ($3 ~ /^ashlar_requests_total[{]/) {
    outcome = label("outcome")
    count("requests")
    if (for_keys) has[samples, $2, "outcome=" outcome] = 1
    if (outcome ~ /^(unavailable|unknown|error)$/) count("failed")
    # Clients contend for locks, and anybody may request a path that does not exist.
    if (label("kind") == "lock" || method() ~ / other$/) next
    if (outcome ~ /^(refused|throttled)$/) count("refused")
    if (outcome == "not_found") count("not_found")
  } else if ($3 ~ /^ashlar_request_latency_seconds_bucket[{]/ && for_keys) {
    count("le=" label("le"))
    if (label("le") != "+Inf") bounds[side[$2], label("le")] = 1
    else has[samples, $2, "latency"] = 1
  } else if ($3 ~ /^ashlar_(alarm[{]|coordinator_disk_)/) {
    alarm_name = match($3, /disk_[a-z]+/) ? substr($3, RSTART, RLENGTH) : label("name")
    has[samples, $2, alarm_name] = 1
    if ($4 + 0 > 0 && alarm[samples, $2] !~ /^replica_/) alarm[samples, $2] = alarm_name
  } else if ($3 ~ /^ashlar_shard_lag_entries[{]/) {
    has[samples, $2, "entries"] = 1
    if ($4 + 0 > entries[samples, $2]) entries[samples, $2] = $4 + 0
    if ($4 + 0 > most_entries[samples, side[$2]]) most_entries[samples, side[$2]] = $4 + 0
  } else if ($3 ~ /^ashlar_(shard_revision|coordinator_applied_index)([{]|$)/) {
    has[samples, $2, "position"] = any_position[samples] = 1
    group = label("shard")
    groups[group] = 1
    holders[samples, group]++
    applied[samples, $2, group] = $4 + 0
    if ($4 + 0 > newest[samples, group]) newest[samples, group] = $4 + 0
  }
}

END {
  if (invalid != "") { print invalid; exit 2 }
  find_soak()
  measure("updated")
  measure("other")
  print verdict()
  printf "%-7s %5s %8s %5s %8s %7s %7s %8s\n", "pods", "ready", "restarts", "lag", "requests", "failed", "refused", "p90"
  print_figures("updated")
  if (size["other"]) print_figures("other")
}

function verdict(    fault, soaked, idle, warning) {
  if ((fault = health_fault()) != "" || (fault = lag_fault()) != "" || (fault = traffic_fault()) != "") return "revert " fault
  soaked = first ? at[last] - at[first] : 0
  if (first && soaked >= soak) {
    if ((fault = soak_verdict()) != "") return fault
    if (comparable(KEYS)) return "promote no regression in " soaked " s"
    if (!size["other"] && requests["updated"] >= MIN_REQUESTS) return "promote healthy for " soaked " s; no pod of the old version is left to compare with"
    idle = is_store(pods[1]) && requests["updated"] < MIN_REQUESTS
    if (idle && REQUIRE_TRAFFIC)
      return "hold the updated pods got " requests["updated"] " requests, and CANARY_REQUIRE_TRAFFIC asks for " MIN_REQUESTS
    if (idle && requests["other"] >= MIN_REQUESTS)
      warning = ". Warning: the updated pods got " requests["updated"] " requests and the others " requests["other"] "; CANARY_REQUIRE_TRAFFIC=1 holds such a release"
    return "promote healthy for " soaked " s; too little traffic to compare (under " MIN_REQUESTS " requests on a side), so judged by health alone" warning
  }
  if (at[samples] - at[last] >= limit) {
    if (unready != "") return "revert " unready " is not ready after " limit " s"
    return "hold after " limit " s, " obstacle
  }
  if (at[samples] >= 2 * (limit + soak)) return "hold the soak was interrupted again and again"
  return "wait " (obstacle != "" ? obstacle : "soaking for " soak " s")
}

# Sets `first` and `last` to the samples between which all pods were ready without an alarm, and none was restarted or
# replaced. `first` is 0 while that does not hold. Sets `obstacle` and `unready` by the newest sample.
function find_soak(    s, p, pod, complete) {
  for (s = 1; s <= samples; s++) {
    complete = 1; obstacle = ""; unready = ""
    for (p = 1; p <= pod_count; p++) {
      pod = pods[p]
      if (state[s, pod] != "ready" || !same_process(s, pod) || alarm[s, pod] != "") first = 0
      if (state[s, pod] == "unready" && side[pod] == "updated") unready = pod
      if (state[s, pod] == "ready" && missing_series(s, pod) == "" && alarm[s, pod] == "" && !lags(s, pod)) continue
      complete = 0
      obstacle = obstacle (obstacle == "" ? "" : ", ") describe(s, pod)
    }
    if (complete) { last = s; if (!first) first = s }
  }
}

function same_process(s, pod) { return uid[s, pod] == uid[s - 1, pod] && restarts[s, pod] == restarts[s - 1, pod] }

function is_store(pod) { return pod !~ /^coordinator-/ }

# The first series that the verdict needs and the pod's page lacks. A store exports its counters from its start, at 0, so
# a missing counter never means that there is no traffic.
function missing_series(s, pod,    i) {
  if (!is_store(pod)) return has[s, pod, "position"] ? "" : "ashlar_coordinator_applied_index"
  for (i = 1; i <= OUTCOME_COUNT; i++)
    if (!has[s, pod, "outcome=" OUTCOMES[i]]) return "ashlar_requests_total{outcome=\"" OUTCOMES[i] "\"}"
  if (!has[s, pod, "latency"]) return "ashlar_request_latency_seconds_bucket"
  if (!has[s, pod, "position"] && (has[s, pod, "replica"] || !all_replicas_seen(s))) return "ashlar_shard_revision"
  if (side[pod] != "updated") return ""
  if (has[s, pod, "position"] && !has[s, pod, "entries"]) return "ashlar_shard_lag_entries"
  if (!has[s, pod, "replica_damaged"]) return "ashlar_alarm{name=\"replica_damaged\"}"
  return ""
}

# A store without any series of a shard can only be a spare if the other stores report all replicas of every shard.
function all_replicas_seen(s,    group) {
  for (group in groups) if (holders[s, group] < REPLICATION_FACTOR) return 0
  return any_position[s]
}

function describe(s, pod,    what) {
  what = state[s, pod]
  if (alarm[s, pod] != "") return pod " has raised the alarm " alarm[s, pod]
  if (lags(s, pod)) return describe_lag(s, pod)
  if (what == "ready") return "the metrics of " pod (scraped[s, pod] ? " lack " missing_series(s, pod) : " cannot be read")
  if (what == "unknown") return "kubectl cannot read the state of " pod
  if (what == "outdated") return pod " still runs the old version"
  return pod " is " (what == "unready" ? "not ready" : what ~ /BackOff/ ? "in " what : what)
}

function describe_lag(s, pod) { return sprintf("%s is %.0f entries behind", pod, entries[s, pod]) }

function health_fault(    s, p, pod) {
  for (s = 1; s <= samples; s++) {
    for (p = 1; p <= pod_count; p++) {
      pod = pods[p]
      if (side[pod] != "updated" || state[s, pod] ~ /^(outdated|stopping|missing|unknown)$/) continue
      if (state[s, pod] ~ /BackOff/ || alarm[s, pod] ~ /^replica_/) return describe(s, pod)
      if (new_restarts(s, pod)) return pod " has crashed and was restarted"
      if (state[s - 1, pod] == "ready" && uid[s, pod] == uid[s - 1, pod] && (state[s, pod] != "ready" || since[s, pod] != since[s - 1, pod]))
        return pod " has lost its readiness"
    }
  }
  return ""
}

# An updated pod was created with the new version, so all its restarts count, also those from before the first sample.
function new_restarts(s, pod,    is_old) {
  is_old = side[pod] == "other" || state[s, pod] == "outdated"
  return restarts[s, pod] - (is_old && uid[s, pod] == uid[1, pod] ? restarts[1, pod] : 0)
}

function lags(s, pod) { return side[pod] == "updated" && entries[s, pod] > LAG_ENTRIES_MAX }

# Writes to named keyspaces leave the shard's revision unchanged, so only the lag in entries shows them.
function lag_fault(    p, pod, s) {
  if (lag["updated"] >= LAG_MAX && lag["updated"] > lag["other"]) return "an updated replica is " lag["updated"] " s behind"
  for (p = 1; p <= pod_count; p++) {
    pod = pods[p]
    for (s = samples; lags(s, pod) && entries[s, pod] > most_entries[s, "other"] + LAG_ENTRIES_MAX; s--)
      if (at[samples] - at[s] >= LAG_MAX) return describe_lag(samples, pod)
  }
  return ""
}

# Faults that end the soak early. A single method has too few requests for that.
function traffic_fault() {
  if (fails_often("updated", KEYS) || (size["other"] && increase("updated", KEYS, "failed") >= MIN_ERRORS && exceeds(KEYS, "failed", FAILED_MARGIN)))
    return counted("updated", KEYS, "failed")
  if (comparable(KEYS) ? exceeds(KEYS, "refused", REFUSED_MARGIN) : nearly_all(KEYS, "refused")) return counted("updated", KEYS, "refused")
  return ""
}

# The verdict that the requests of the whole soak demand, if any. A JVM is slow while it warms up.
function soak_verdict(    m, fault) {
  methods[0] = KEYS
  for (m = 1; m <= method_count; m++) if ((fault = method_fault(methods[m])) != "") return "revert " fault
  # Requests are counted where clients send them, so an updated leader may fail only those of the other pods.
  for (m = 0; m <= method_count; m++)
    if (fails_often("other", methods[m])) return "hold " counted("other", methods[m], "failed") ", and an updated leader may be the cause"
  for (m = 0; m <= method_count; m++) if ((fault = latency_fault(methods[m])) != "") return "revert " fault
  return ""
}

function method_fault(name) {
  if (fails_often("updated", name) && (!fails_often("other", name) || exceeds(name, "failed", FAILED_MARGIN)))
    return counted("updated", name, "failed")
  if (!comparable(name)) return ""
  if (exceeds(name, "refused", REFUSED_MARGIN)) return counted("updated", name, "refused")
  # One client that polls for a missing key can cause many of these responses.
  if (nearly_all(name, "not_found") && exceeds(name, "not_found", REFUSED_MARGIN)) return counted("updated", name, "not_found")
  return ""
}

function latency_fault(name,    updated, other) {
  updated = quantile("updated", name, 0.9)
  other = quantile("other", name, 0.9)
  if (!comparable(name) || updated <= LATENCY_FACTOR * other || updated <= other + LATENCY_MARGIN) return ""
  return sprintf("the updated pods have a p90 latency of %.0f ms, the others of %.0f ms%s", 1000 * updated, 1000 * other,
    name == KEYS ? "" : ", for " name " requests")
}

# `which` is a side, `name` is a method or KEYS, and `what` is failed, refused or not_found.
function enough(which, name) { return increase(which, name, "requests") >= MIN_REQUESTS }
function comparable(name) { return enough("updated", name) && enough("other", name) }
function nearly_all(name, what) { return enough("updated", name) && share("updated", name, what) > REFUSED_MAX }
function exceeds(name, what, margin) { return share("updated", name, what) > share("other", name, what) + margin }
function fails_often(which, name) { return increase(which, name, "failed") >= MIN_ERRORS && share(which, name, "failed") > FAILED_MAX }

function share(which, name, what,    all) {
  all = increase(which, name, "requests")
  return all ? increase(which, name, what) / all : 0
}

function counted(which, name, what) {
  return sprintf("the %s pods %s %.0f of %.0f %srequests", which, what == "not_found" ? "responded \"not found\" to" : what,
    increase(which, name, what), increase(which, name, "requests"), name == KEYS ? "" : name " ")
}

function measure(which,    p, pod, behind) {
  for (p = 1; p <= pod_count; p++) {
    pod = pods[p]
    if (side[pod] != which) continue
    size[which]++
    ready[which] += state[samples, pod] == "ready"
    restarted[which] += new_restarts(samples, pod)
    if (first && (behind = lag_of(pod)) > lag[which]) lag[which] = behind
  }
  requests[which] = increase(which, KEYS, "requests")
}

# The age of the oldest revision that another replica had in the soak, and that this pod has still not applied.
function lag_of(pod,    s, group) {
  for (s = first; s < last; s++)
    for (group in groups)
      if ((last, pod, group) in applied && applied[last, pod, group] < newest[s, group]) return at[last] - at[s]
  return 0
}

# Interpolated within a bucket, as by histogram_quantile of Prometheus. Two versions may have different buckets.
function quantile(which, name, q,    rank, key, part, bound, low, high) {
  rank = q * increase(which, name, "le=+Inf")
  if (!rank) return 0
  low = high = ""
  for (key in bounds) {
    split(key, part, SUBSEP)
    if (part[1] != which) continue
    bound = part[2] ""
    if (increase(which, name, "le=" bound) >= rank) { if (high == "" || bound + 0 < high + 0) high = bound }
    else if (bound + 0 > low + 0) low = bound
  }
  if (high == "") return low + 0
  return low + (high - low) * (rank - increase(which, name, "le=" low)) / (increase(which, name, "le=" high) - increase(which, name, "le=" low))
}

# Adds the value of the current line to its method, and to KEYS.
function count(what,    name) {
  name = method()
  if (!(name in is_method)) { is_method[name] = 1; methods[++method_count] = name }
  total[samples, side[$2], name, what] += $4
  if (for_keys) total[samples, side[$2], KEYS, what] += $4
}

function increase(which, name, what) { return first ? total[last, which, name, what] - total[first, which, name, what] : 0 }

# Such as `etcd LeaseGrant`. Release 0.1.0 counts only HTTP requests, by kind.
function method() { return label("method") == "" ? "http " label("kind") : label("api") " " label("method") }

function label(name) {
  return match($3, "[{,]" name "=\"[^\"]*") ? substr($3, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
}

function print_figures(which) {
  printf "%-7s %3d/%d %8d", which, ready[which], size[which], restarted[which]
  if (!first) printf " %5s %8s %7s %7s %8s\n", "-", "-", "-", "-", "-"
  else printf " %3d s %8.0f %6.1f%% %6.1f%% %5.0f ms\n", lag[which], requests[which], 100 * share(which, KEYS, "failed"),
    100 * share(which, KEYS, "refused"), 1000 * quantile(which, KEYS, 0.9)
}
