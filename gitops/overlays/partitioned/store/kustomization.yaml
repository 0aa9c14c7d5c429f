# Legacy: edit gitops/overlays/rolling/store/kustomization.yaml, unless you ran `partitioned` with 0.1.0.
# Production shape: one pod of each zone, a roll-out that stops where rollout.yaml says, a backup every night.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ashlar
resources:
  - ../../../base/store
  - ../../../parameters
components:
  - ../../../components/zone-spread
  - ../../../components/backup
patches:
  - path: version.yaml
  - path: rollout.yaml
  - path: replicas.yaml
replacements:
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.registry}
    targets:
      - select: {kind: StatefulSet}
        fieldPaths: ['spec.template.spec.containers.[name=store].image']
        options: {delimiter: /, index: -1}
transformers:
  - ../../../components/backup/filled-in
