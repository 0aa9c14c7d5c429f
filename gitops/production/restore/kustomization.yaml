# A Job fills an empty cluster from the newest backup, from the file of the parameter restoreFrom, or from the result of
# ../recover. It refuses a cluster that has keys. Together with ../stop, it only verifies that backup.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {name: restore, annotationSelector: ashlar.dev/omit=unused}
    patch: '[{"op": "remove", "path": "/metadata/annotations/ashlar.dev~1omit"}]'
  # Without the Job init, a new cluster waits for this one, and serves no key until the restore has ended.
  - target: {kind: CronJob, name: backup}
    patch: '[{"op": "remove", "path": "/metadata/annotations/ashlar.dev~1init"}]'
