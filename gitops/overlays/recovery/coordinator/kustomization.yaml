# Legacy: edit gitops/environments/recovery/coordinator/kustomization.yaml, unless you ran `partitioned` with 0.1.0.
# The coordinators of the production shape: a new cluster differs in its store alone.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../partitioned/coordinator
