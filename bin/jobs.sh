# shellcheck shell=bash disable=SC2154,SC2034 # bin/rollout sources this file, and shares its variables and functions
# Waits for a Job, and shows its progress. Logs are read by the container's name, since a policy may put a proxy first.

can_see_jobs() { kube -n "$namespace" get jobs -o name > /dev/null; }

# Prints Complete, Failed, Running, or Missing, which is also the state of a Job that cannot be read.
job_state() { # JOB
  local conditions
  conditions=$(kube -n "$namespace" get job "$1" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}') ||
    conditions=Missing
  case " $conditions " in
    *' Complete '*) echo Complete ;;
    *' Failed '*) echo Failed ;;
    ' Missing ') echo Missing ;;
    *) echo Running ;;
  esac
}

# Prints `NAME|JOB-UID|RUNNING|REASON` for the newest pod of a Job. RUNNING is empty unless this container runs, or the
# init container `recover`. REASON says why a container has not started.
job_pod() { # JOB CONTAINER
  kube -n "$namespace" get pods -l "job-name=$1" --sort-by=.metadata.creationTimestamp -o "jsonpath={range .items[*]}\
{.metadata.name}|{.metadata.ownerReferences[0].uid}|{.status.containerStatuses[?(@.name==\"$2\")].state.running.startedAt}\
{.status.initContainerStatuses[?(@.name==\"recover\")].state.running.startedAt}|\
{.status.containerStatuses[*].state.waiting.message}{\"\n\"}{end}" | tail -n 1 || true
}

job_log() { kube -n "$namespace" logs "$(job_pod "$1" "$2" | cut -d '|' -f 1)" -c "$2"; } # JOB CONTAINER

# Prints a field of the report that `await_job` has read last: docs/backup-format.md. Prints nothing without a report,
# as from the images of 0.7.0.
job_reported() { # FIELD
  [ -z "$job_report" ] ||
    fields_of "{.report.$1}" <<< "{\"apiVersion\": \"v1\", \"kind\": \"Report\", \"report\": $job_report}" 2> /dev/null || true
}

# The newest warning about an object, such as a quota's refusal of a pod. Events outlive an earlier object of that name.
newest_warning() { # KIND NAME
  local uid
  uid=$(kube -n "$namespace" get "$1" "$2" -o 'jsonpath={.metadata.uid}') || return 0
  kube -n "$namespace" get events --field-selector "type=Warning,involvedObject.uid=$uid" --sort-by=.lastTimestamp \
    -o 'jsonpath={.items[-1:].message}' || true
}

# Whether the Job completes. Sets `job_line` to the last line of its log, or to the reason why it has none, and
# `job_report` to its termination message. Without SECONDS, the wait lasts as long as the container runs, and WAIT limits
# only the rest.
await_job() { # JOB CONTAINER [SECONDS]
  local until=$((SECONDS + ${3:-$wait_s})) began=$SECONDS shown='' uids='' result pod uid running reason
  while true; do
    result=$(job_state "$1") job_line="waiting for the Job $1, which is not in $namespace yet" uid='' running=''
    if [ "$result" != Missing ]; then
      IFS='|' read -r pod uid running reason <<< "$(job_pod "$1" "$2")"
      # A JVM's warnings go to standard error, so they can appear after the result.
      job_line=$(kube -n "$namespace" logs "$pod" -c "$2" --tail=10 | grep -v '^WARNING: ' | tail -n 1) || job_line=''
      if [ -z "$job_line" ]; then
        [ -n "$reason" ] || reason=$(if [ -n "$pod" ]; then newest_warning pod "$pod"; else newest_warning job "$1"; fi)
        [[ $result != Running || $((SECONDS - began)) -ge 20 || $wait_s -lt 20 ]] || reason='' # most pass by themselves
        job_line="the Job $1 has no output yet${reason:+: $reason}"
      fi
    fi
    [ "$job_line" = "$shown" ] || say "${job_line%; nothing was restored}"
    shown=$job_line
    if [[ $result == Complete || $result == Failed ]]; then
      job_report=$(kube -n "$namespace" get pod "$pod" \
        -o "jsonpath={.status.containerStatuses[?(@.name==\"$2\")].state.terminated.message}") || job_report=''
      [ "$result" = Complete ] || return 1
      return 0
    fi
    [[ -z $uid || $uids == *"$uid"* ]] || uids+=" $uid"
    [ "$(wc -w <<< "$uids")" -le 3 ] ||
      die "Argo CD keeps replacing the Job $1, probably since a policy changes it. Commit the changed fields, or add them to the Application's ignoreDifferences. To continue: $again"
    [[ $# == 3 || -z $running ]] || until=$((SECONDS + wait_s + 1))
    [ $SECONDS -lt $until ] ||
      die "not done after ${3:-$wait_s} s: $job_line. Look for a pod that cannot start, or a sidecar that does not end; $state. To continue: $again"
    sleep 1
  done
}
