# The namespace, and an AppProject and an Application of the same name, from the values in the ConfigMap `application`.
# They derive from the project of ../../bootstrap and the stores' Application of ../../apps.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - namespace.yaml
  - ../../bootstrap
  - ../../apps/current
patches:
  - target: {kind: Application, name: ashlar|coordinator}
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
  - target: {kind: AppProject, name: ashlar-root}
    patch: '{$patch: delete, kind: Any, metadata: {name: any}}'
  - target: {kind: ConfigMap, name: application}
    patch: '{kind: Any, metadata: {name: any, annotations: {config.kubernetes.io/local-config: "true"}}}'
  # Otherwise every commit would replace a running restore Job.
  - target: {kind: Application}
    patch: '[{"op": "add", "path": "/spec/syncPolicy/syncOptions/-", "value": "ApplyOutOfSyncOnly=true"}]'
  # Otherwise self-heal would replace a Job again and again whose image a policy points at a mirror. A new image in git
  # still replaces the Job, by its variable ASHLAR_VERSION.
  - target: {kind: Application}
    patch: |
      - op: add
        path: /spec/ignoreDifferences/-
        value:
          group: batch
          kind: Job
          jqPathExpressions:
            - >-
              select(any(.spec.template.spec.containers[].env[]?; .name == "ASHLAR_VERSION")) |
              .spec.template.spec | (.containers[], .initContainers[]?) | .image
replacements:
  - source: {kind: ConfigMap, name: application, fieldPath: data.namespace}
    targets:
      - select: {kind: Namespace}
        fieldPaths: [metadata.name]
      - select: {kind: AppProject}
        fieldPaths: [metadata.name, spec.destinations.0.namespace]
      - select: {kind: Application}
        fieldPaths: [metadata.name, spec.project, spec.destination.namespace]
  - source: {kind: ConfigMap, name: application, fieldPath: data.argocd}
    targets:
      - select: {group: argoproj.io}
        fieldPaths: [metadata.namespace]
  - source: {kind: ConfigMap, name: application, fieldPath: data.repoURL}
    targets:
      - select: {kind: AppProject}
        fieldPaths: [spec.sourceRepos.0]
      - select: {kind: Application}
        fieldPaths: [spec.source.repoURL]
  - source: {kind: ConfigMap, name: application, fieldPath: data.revision}
    targets:
      - select: {kind: Application}
        fieldPaths: [spec.source.targetRevision]
  - source: {kind: ConfigMap, name: application, fieldPath: data.path}
    targets:
      - select: {kind: Application}
        fieldPaths: [spec.source.path]
