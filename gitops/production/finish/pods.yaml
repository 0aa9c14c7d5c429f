# The overlay's pods.yaml patches the pod template in both places where a workload may have it. This drops the wrong one.
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: pods-of-cron-jobs
target: {kind: CronJob, annotationSelector: ashlar.dev/pods}
patch: '[{"op": "remove", "path": "/spec/template"}]'
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: pods-of-other-workloads
target: {kind: StatefulSet|Deployment|Job, annotationSelector: ashlar.dev/pods}
patch: '[{"op": "remove", "path": "/spec/jobTemplate"}]'
---
# A patch replaces the whole list of tolerations, and the archiver needs its own two.
apiVersion: builtin
kind: ReplacementTransformer
metadata:
  name: tolerations-of-the-archiver
replacements:
  - source: {kind: PodTemplate, name: tolerations, fieldPath: template.spec.tolerations.0}
    targets:
      - select: {kind: Deployment, name: archiver, annotationSelector: ashlar.dev/pods}
        fieldPaths: ['spec.template.spec.tolerations.[key=node.kubernetes.io/unreachable]']
        options: {create: true}
  - source: {kind: PodTemplate, name: tolerations, fieldPath: template.spec.tolerations.1}
    targets:
      - select: {kind: Deployment, name: archiver, annotationSelector: ashlar.dev/pods}
        fieldPaths: ['spec.template.spec.tolerations.[key=node.kubernetes.io/not-ready]']
        options: {create: true}
---
apiVersion: builtin
kind: PatchTransformer
metadata:
  name: forget-pods
target: {annotationSelector: ashlar.dev/pods}
patch: |
  - {op: remove, path: /metadata/annotations/ashlar.dev~1pods}
