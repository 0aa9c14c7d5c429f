# The coordinators of `partitioned`: a recovery differs in the stores alone.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../partitioned/coordinator
