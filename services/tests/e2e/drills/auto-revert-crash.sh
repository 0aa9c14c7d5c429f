# shellcheck shell=bash disable=SC2154 # sourced by ../run
# `make release AUTO=1` of a version that crashes when it starts: the release is reverted, and no request fails.
# On the test cluster, an admission policy pins the image of the canary by digest, as Kyverno does.
client_up
next_version
retag ashlar/store "$(current_version store)" "$new" ASHLAR_ELECTION_MS=0

digest=''
pins_digests() {
  k -n "$client_namespace" run probe --image "$REGISTRY/ashlar/store:$new" --dry-run=server -o 'jsonpath={.spec.containers[0].image}' | grep -F "@$digest"
}
if [[ -n $own_cluster && $kubernetes_version != v1.35.* ]]; then # the API is stable since 1.36
  digest=sha256:$(sha256sum < "$work/manifest" | cut -d ' ' -f 1)
  cat > "$work/pin.yaml" << Y
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: pin-digest}
spec:
  failurePolicy: Fail
  reinvocationPolicy: Never
  matchConstraints:
    resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  matchConditions: [{name: canary, expression: 'object.spec.containers[0].image.endsWith("store:$new")'}]
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: '[JSONPatch{op: "replace", path: "/spec/containers/0/image", value: "$REGISTRY/ashlar/store:$new@$digest"}]'
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: pin-digest}
spec: {policyName: pin-digest}
Y
  k apply -f "$work/pin.yaml" > /dev/null
  eventually 60 "the admission policy pins the image" pins_digests
fi

load_start crashing
look_for "store-2 gets a version that crashes before it registers, so it stays down; the other two serve, and a commit reverts the release."
release_is_reverted "$new" 'store-2 (has crashed|is in CrashLoopBackOff)'
if [ -n "$digest" ]; then
  k delete -f "$work/pin.yaml" > /dev/null
  [[ $(kn get events --field-selector involvedObject.name=store-2 -o 'jsonpath={.items[*].message}') == *"@$digest"* ]] ||
    die "the image of the canary was not pinned"
  seen "the canary's image was pinned: $new@${digest:0:19}"
fi
load_clean crashing
