# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# What the drills of `rollout restore` share.

# rollout_refuses PATTERN ARGUMENT...: the command fails with this message, which is then in `refusal`.
rollout_refuses() {
  ! refusal=$(rollout "${@:2}" < /dev/null) || die "rollout ${*:2} has succeeded: $refusal"
  [[ $refusal =~ $1 ]] || die "rollout ${*:2} has failed without '$1': $refusal"
  seen "rollout ${*:2}: $(grep -m 1 -E -- "$1" <<< "$refusal")"
}

# Runs the first indented command of an output that has these words, in the user's repository.
as_printed() { # OUTPUT WORDS [FURTHER ARGUMENT...]
  local line
  line=$(grep -m 1 "^  .*$2" <<< "$1") || die "no command with '$2' was printed: $1"
  (cd "$(deployed)" && eval "$line ${*:3}") 2>&1
}

# Runs a command line on a terminal, on which somebody types these lines.
on_terminal() { # COMMAND-LINE RESPONSE...
  (cd "$(deployed)" && printf '%s\n' "${@:2}" |
    ASHLAR=$repository OVERLAY=$(overlay_folder) script -qec "$1" /dev/null | tr -d '\r')
}

saved_keys=200
write_saved_keys() { in_client "curl -fsS -K /tmp/curlrc -X PUT -d saved '$(service_url)/v1/kv/saved/[1-$saved_keys]' > /dev/null"; }

damage_saved_keys() {
  put "$(service_url)" mistake made
  http DELETE "$(service_url)/v1/kv?prefix=saved/" > /dev/null
  [ "$(status_of saved/1)" = 404 ] || die "the keys were not deleted"
}

saved_keys_are_back() {
  local found
  found=$(in_client "curl -s -K /tmp/curlrc -w '\n' '$(service_url)/v1/kv/saved/[1-$saved_keys]'" | grep -cx saved) || true
  [ "$found" = $saved_keys ] || die "$found of $saved_keys keys are back"
  [ "$(status_of mistake)" = 404 ] || die "a key that was written after the backup is there"
  ! grep -E '^(restore|recover)' "$(overlay_file parameters.env)" || die "the restore has left parameters"
}

set_quota() { # LIMIT of memory
  kn create quota memory "--hard=limits.memory=$1" --dry-run=client -o yaml | kn apply -f - > /dev/null
  kn wait quota/memory "--for=jsonpath={.status.hard.limits\.memory}=$1" > /dev/null
}

mutate() { # NAME GROUP RESOURCE CONDITION JSON-PATCH: an admission policy for new objects of the namespace
  k apply -f - > /dev/null << Y
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: $1}
spec:
  matchConstraints: {resourceRules: [{apiGroups: ['$2'], apiVersions: [v1], operations: [CREATE], resources: [$3]}]}
  matchConditions: [{name: selected, expression: "$4"}]
  reinvocationPolicy: Never
  mutations: [{patchType: JSONPatch, jsonPatch: {expression: "[JSONPatch{$5}]"}}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: $1}
spec: {policyName: $1, matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $namespace}}}}
Y
}

# A quota, an Ingress without an address, a policy that points Jobs at a mirror, and a proxy as their first container.
obstacles_up() {
  local containers=/spec/template/spec/containers
  set_quota 7Gi
  mutate proxy '' pods "'job-name' in object.metadata.labels" "op: 'add', path: '/spec/containers/0', value: \
Object.spec.containers{name: 'proxy', image: '$BASE_NATIVE_IMAGE', command: ['echo', 'the proxy has ended'], \
resources: Object.spec.containers.resources{limits: {'memory': '32Mi'}}, \
securityContext: Object.spec.containers.securityContext{allowPrivilegeEscalation: false, \
capabilities: Object.spec.containers.securityContext.capabilities{drop: ['ALL']}}}"
  mutate mirror batch jobs true "op: 'replace', path: '$containers/0/image', \
value: object${containers//\//.}[0].image.replace('$REGISTRY', 'mirror.example')"
  eventually 60 "the policy applies" rewrites_jobs
  echo '{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: store},
    spec: {defaultBackend: {service: {name: store, port: {number: 8080}}}}}' > "$(overlay_file ingress.yaml)"
  sed -i '1i ---' "$(overlay_file ingress.yaml)"
  kustomize_edit add resource ingress.yaml
  push 'Add an Ingress'
  eventually 120 "the Ingress keeps the Application from being Healthy" health_is Progressing
}
rewrites_jobs() { [[ $(kn create job probe --from=cronjob/backup --dry-run=server -o yaml) == *'image: mirror.example/'* ]]; }

obstacles_down() {
  k delete mutatingadmissionpolicybinding,mutatingadmissionpolicy mirror proxy > /dev/null
  kn delete quota memory > /dev/null
  kustomize_edit remove resource ingress.yaml
  push 'Remove the Ingress'
  becomes_healthy
}

# What the drills of lost data share

# Each call takes a lock of its own, since a restore or a wipe must raise the tokens of all locks.
fencing_token() { http POST "$(service_url)/v1/locks/$1" '{"owner":"drill"}' | grep -o '"fencing_token":[0-9]*' | cut -d : -f 2 | not_empty token; } # LOCK

lose_data_claims() {
  local claims
  mapfile -t claims < <(kn get pvc -o name | grep -E '/data-(store|coordinator)-[0-9]+$')
  kn delete "${claims[@]}" --wait=false > /dev/null
  kn delete pods -l 'app.kubernetes.io/name in (store, coordinator)' --grace-period=1 > /dev/null
}

# Only the Secrets return, as from a vault.
lose_namespace() {
  local secret
  for secret in $(kn get secrets -o name | grep /ashlar-); do
    # shellcheck disable=SC2016 # the variables are those of the template
    kn get "$secret" -o 'go-template={apiVersion: v1, kind: Secret, metadata: {name: {{.metadata.name}}}, data: { {{range $k, $v := .data}}"{{$k}}": "{{$v}}", {{end}} }}'
    printf '\n---\n'
  done | sed '1i ---' > "$work/secrets.yaml"
  kn delete statefulsets,deployments,replicasets --all --cascade=orphan > /dev/null
  kn delete pods --all --grace-period=1 > /dev/null
  k delete namespace "$namespace" > /dev/null
  k create namespace "$namespace" > /dev/null
}
secrets_return() { kn apply -f "$work/secrets.yaml" > /dev/null; }

# Runs a Job from the CronJob's template until it has ended. Without an owner, no history limit deletes it.
run_backup_job() { # NAME SPEC, as a patch in JSON
  kn create job "$1" --from=cronjob/backup --dry-run=client -o json |
    k patch --local -f - -o json -p "{\"metadata\": {\"ownerReferences\": null}, \"spec\": $2}" | kn create -f - > /dev/null
  eventually 600 "the Job $1 has ended" slowly job_has_ended "$1"
}
job_has_ended() { kn get job "$1" -o 'jsonpath={.status.conditions[?(@.status=="True")].type}' | grep -wE 'Complete|Failed'; } # JOB

list_saved() { # FILE: gets a line `NAME PLACES` for each backup
  run_backup_job list '{"template": {"spec": {"containers": [{"name": "backup", "args": ["restore", "/backup", "--list"]}]}}}'
  kn logs job/list -c backup | awk '/^[0-9]+-/ {print $5, $3}' | sort | not_empty backups > "$1"
  kn delete job list --cascade=foreground > /dev/null
}

# One night more than the bucket keeps. The Jobs of a waiting cluster fail, and those of a wiped one rotate their own files.
backups_survive_31_nights() { # failed|succeeded
  local parallelism=1 new=30
  [ "$1" = succeeded ] || parallelism=4 new=0
  list_saved "$work/saved.before"
  run_backup_job nights "{\"completionMode\": \"Indexed\", \"completions\": 31, \"parallelism\": $parallelism,
    \"backoffLimit\": null, \"backoffLimitPerIndex\": 0}"
  [ "$(kn get job nights -o "jsonpath={.status.$1}")" = 31 ] || die "not all 31 Jobs have $1: $(kn logs job/nights --tail=3)"
  kn delete job nights --cascade=foreground > /dev/null
  list_saved "$work/saved.after"
  prints_nothing comm -23 "$work"/saved.{before,after} >&2 || die "31 Jobs have deleted these backups"
  [ "$(comm -13 "$work"/saved.{before,after} | wc -l)" = $new ] || die "there are not $new new backups: $(cat "$work/saved.after")"
  seen "all $(wc -l < "$work/saved.before") backups have survived 31 Jobs that $1"
}

has_refused() { kn logs job/init | grep 'refused: the disks are empty' > "$work/refusal"; }

# The Job init has refused, the stores take no write, and no coordinator is ready.
waits_for_decision() {
  local status
  eventually 300 "the Job init refuses" has_refused
  status=$(http PUT "$(service_url)/v1/kv/members/first" up | sed -n 1p)
  [ "$status" = 503 ] || die "a write to the empty cluster has got $status"
  prints_nothing kn get statefulset coordinator -o 'jsonpath={.status.readyReplicas}' || die "a coordinator is ready"
}
