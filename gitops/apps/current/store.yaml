apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: store
  namespace: argocd
spec:
  project: ashlar
  source:
    repoURL: parameters
    targetRevision: parameters
    path: gitops/overlays/current/store
  destination:
    server: https://kubernetes.default.svc
    namespace: ashlar
  # In the environment `automatic`, the coordinator lowers the partition. Do not add RespectIgnoreDifferences: a sync
  # must raise the partition together with a new pod template.
  ignoreDifferences:
    - group: apps
      kind: StatefulSet
      jqPathExpressions:
        - select(.metadata.annotations["ashlar.dev/rollout"] == "automatic") | .spec.updateStrategy.rollingUpdate.partition
  syncPolicy:
    automated: {prune: true, selfHeal: true}
    # Without managedNamespaceMetadata: labels for the namespace would be a step of each sync. A sync with steps waits for all objects
    # before it fails, and the claim of the backups is bound only when the first backup runs.
    syncOptions: [CreateNamespace=true]
    # A sync that failed is tried again until it succeeds, with the newest commit (refresh), but always with the path it began with.
    retry:
      limit: -1
      refresh: true
      backoff: {duration: 5s, factor: 2, maxDuration: 1m}
