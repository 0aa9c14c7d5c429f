# Small, and rolls by itself: a commit of version.yaml goes to one pod after the other.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ashlar
resources:
  - ../../../base/store
  - ../../../parameters
patches:
  - path: version.yaml
  - path: replicas.yaml
replacements:
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.registry}
    targets:
      - select: {kind: StatefulSet}
        fieldPaths: ['spec.template.spec.containers.[name=store].image']
        options: {delimiter: /, index: -1}
