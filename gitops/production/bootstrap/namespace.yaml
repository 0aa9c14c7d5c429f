# It must exist before the first sync, for the Secrets.
apiVersion: v1
kind: Namespace
metadata:
  name: ashlar
  # The namespace holds the data and the backups, so it outlives a parent application that applies this folder.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
