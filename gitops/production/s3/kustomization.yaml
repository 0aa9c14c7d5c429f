# Backups go to the bucket of the Secret ashlar-s3, and a restore reads them from there.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../../components/backup/s3
  - ../../components/restore/s3
