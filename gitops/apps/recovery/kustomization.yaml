# Legacy: edit gitops/apps/current instead. For installations whose parameters.yaml names this environment;
# docs/operations/upgrade-from-0.1.md says how to switch to `current`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../current
patches:
  - target: {kind: Application, name: coordinator}
    patch: '[{"op": "replace", "path": "/spec/source/path", "value": "gitops/overlays/recovery/coordinator"}]'
  - target: {kind: Application, name: store}
    patch: '[{"op": "replace", "path": "/spec/source/path", "value": "gitops/overlays/recovery/store"}]'
