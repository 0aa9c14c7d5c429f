# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# An admission policy points the StatefulSet's image at a mirror, so Argo CD stays OutOfSync and syncs again and again.
# A release completes. The test cluster pulls every registry's images from its own.
in_production || return 0
on_test_cluster || return 0
stage_begin
k apply -f - > /dev/null << Y
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: mirror}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [apps], apiVersions: [v1], operations: [CREATE, UPDATE], resources: [statefulsets], resourceNames: [store]}]
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: >-
          [JSONPatch{op: 'replace', path: '/spec/template/spec/containers/0/image',
            value: object.spec.template.spec.containers[0].image.replace('$REGISTRY', 'mirror.example')}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: mirror}
spec: {policyName: mirror, matchResources: {namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: $namespace}}}}
Y
is_rewritten() { [[ $(kn annotate statefulset store drill=policy --dry-run=server -o yaml) == *'image: mirror.example/'* ]]; }
eventually 60 "the policy applies" is_rewritten
push_version ''
eventually 600 "all stores run $new" stores_serve "$new"
rollout_ends ^complete
[[ $(pod_field store-0 '{.spec.containers[0].image}') == mirror.example/* ]] || die "the policy has not changed the image"

k delete mutatingadmissionpolicybinding/mirror mutatingadmissionpolicy/mirror > /dev/null
becomes_healthy
writers_clean
