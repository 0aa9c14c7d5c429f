# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../run
# A parent Application applies the folder `bootstrap`, and a commit drops that entry. The entry returns, and the
# parent is deleted with its objects. The namespace and its claims stay both times.
in_production || return 0
stage_begin
before=$(claim_uids)
is_intact() {
  [ "$(k get namespace "$namespace" -o 'jsonpath={.status.phase}')" = Active ] || die "the namespace was deleted"
  [ "$(claim_uids)" = "$before" ] || die "claims were deleted; these are left: $(kn get pvc -o name)"
}
push_parent() { # RESOURCES
  mkdir -p "$(deployed)/apps"
  printf '%s\n' "resources: [$1]" 'configMapGenerator: [{name: other, namespace: argocd}]' > "$(deployed)/apps/kustomization.yaml"
  push "The parent has [$1]"
}
push_parent "../$namespace/bootstrap"
ka apply -f - > /dev/null << Y
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: parent}
spec:
  project: default
  source: {repoURL: '$GIT_URL', path: apps, targetRevision: main}
  destination: {server: 'https://kubernetes.default.svc', namespace: argocd}
  syncPolicy: {automated: {prune: true, selfHeal: true}}
Y
is_adopted() { [[ $(k get namespace "$namespace" -o yaml) == *tracking-id*parent* ]]; }
eventually 120 "the parent owns the namespace" is_adopted

push_parent ''
is_pruned() {
  [[ -z $(ka get "applications.argoproj.io/$namespace" --ignore-not-found -o name) &&
    $(ka get applications.argoproj.io parent -o 'jsonpath={.status.operationState.phase}') == Succeeded ]]
}
eventually 120 "the parent has pruned the Application" is_pruned
is_intact

push_parent "../$namespace/bootstrap"
eventually 120 "the Application is back" ka get "applications.argoproj.io/$namespace"
becomes_healthy
delete_with_objects parent
is_intact
apply_bootstrap
becomes_healthy
writers_clean
