# Rollouts by hand instead of automatic canaries: only the stores from the parameter `partition` up are updated.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../rolling
replacements:
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.partition}
    targets:
      - select: {kind: StatefulSet, name: store}
        fieldPaths: [spec.updateStrategy.rollingUpdate.partition]
