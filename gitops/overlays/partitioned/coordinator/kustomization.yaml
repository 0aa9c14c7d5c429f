# Legacy: edit gitops/overlays/rolling/coordinator/kustomization.yaml, unless you ran `partitioned` with 0.1.0.
# Production shape: one pod of each zone, and a roll-out that stops where rollout.yaml says.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ashlar
resources:
  - ../../../base/coordinator
  - ../../../parameters
components:
  - ../../../components/zone-spread
patches:
  - path: version.yaml
  - path: rollout.yaml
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
