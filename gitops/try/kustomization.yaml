# A cluster for a trial, by one `kubectl apply -k`: the environment `rolling`, without Argo CD and without tokens.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - ../overlays/rolling/coordinator
  - store
components:
  - ../components/open
