# Pods and people log in as themselves, with the roles in the overlay's file `access`: docs/operations/security.md.
# The overlay lists that file in its configMapGenerator, as {name: access, files: [access]}. In ../base, both services
# already have their service account's token and may reach the API server.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - network.yaml
# Pods reread the file, so the name has no hash, and a commit restarts no pod.
configMapGenerator:
  - {name: access, behavior: merge, options: {disableNameSuffixHash: true}}
patches:
  - path: pods.yaml
  # Unlike the overlay's other ConfigMaps, this one is pruned. Otherwise a revert of the commit that added this component
  # would leave the teams their rights until the last pod is replaced.
  - target: {kind: ConfigMap, name: access, labelSelector: ashlar.dev/generated}
    patch: '[{"op": "remove", "path": "/metadata/labels/ashlar.dev~1generated"}]'
  - target: {kind: ConfigMap, name: access, annotationSelector: argocd.argoproj.io/sync-options}
    patch: '[{"op": "remove", "path": "/metadata/annotations/argocd.argoproj.io~1sync-options"}]'
  - target: {kind: ConfigMap, name: access, annotationSelector: argocd.argoproj.io/compare-options}
    patch: '[{"op": "remove", "path": "/metadata/annotations/argocd.argoproj.io~1compare-options"}]'
replacements:
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.oidcPort}
    targets:
      - select: {kind: NetworkPolicy, name: logins}
        fieldPaths: [spec.egress.0.ports.0.port]
