# Legacy: edit gitops/environments/recovery/store/kustomization.yaml, unless you ran `partitioned` with 0.1.0.
# The production shape, and a Job that fills it from the newest backup once it is there, empty: docs/operations/backup.md has the steps.
# Version and number of pods are those of `partitioned`, so that going back there restarts nothing.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ashlar
resources:
  - ../../partitioned/store
components:
  - ../../../components/restore
  # where stores speak TLS:
  # - ../../../components/restore/tls
  # where backups are copied to S3:
  # - ../../../components/restore/s3
transformers:
  - ../../../components/restore/filled-in
