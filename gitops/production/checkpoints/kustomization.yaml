# The nightly backup and ../recover write checkpoints instead of logical files: docs/operations/backup.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: CronJob, name: backup}
    patch: |
      - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/env/-, value: {name: ASHLAR_CHECKPOINT, value: 'true'}}
  - target: {kind: Job, name: recover.*}
    patch: |
      kind: Job
      apiVersion: batch/v1
      metadata: {name: any}
      spec: {template: {spec: {containers: [{name: recover, env: [{name: ASHLAR_CHECKPOINT, value: 'true'}]}]}}}
