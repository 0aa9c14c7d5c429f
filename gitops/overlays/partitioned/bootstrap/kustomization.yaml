# Apply this once. `kubectl delete -k` would delete the namespace, with all data.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: application
    literals:
      - namespace=ashlar
      - argocd=argocd
      - repoURL=https://git.example/you/ashlar.git
      - revision=main
      - path=gitops/overlays/partitioned
components:
  - ../../../production/bootstrap
