# Settings for all pods, including those of the Jobs and the archiver. Selectors and claim templates stay as they are.
apiVersion: v1
kind: Any
metadata:
  name: any
  annotations: {ashlar.dev/pods: patched} # for production/finish
spec:
  template: &pod
    metadata:
      labels: {}
      # annotations: {example.org/owner: storage}
    spec:
      securityContext: {}
      # nodeSelector: {pool: storage}
      # tolerations: [{key: storage, operator: Exists}]
      # priorityClassName: high
  jobTemplate: {spec: {template: *pod}}
