# Small, and rolls by itself: a commit of version.yaml goes to one pod after the other.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ashlar
resources:
  - ../../../base/coordinator
  - ../../../parameters
patches:
  - path: version.yaml
  - path: replicas.yaml
replacements:
  - source: {kind: StatefulSet, fieldPath: spec.replicas}
    targets:
      - select: {kind: StatefulSet}
        fieldPaths: ['spec.template.spec.containers.[name=coordinator].env.[name=ASHLAR_EXPECT].value']
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.registry}
    targets:
      - select: {kind: StatefulSet}
        fieldPaths: ['spec.template.spec.containers.[name=coordinator].image']
        options: {delimiter: /, index: -1}
