# No pods, and all data where it was: for changes that no two processes may differ in (TLS, the peers' token), and before the disks of a
# lost cluster are thrown away. What it was made of is left out, for no pod runs: the environment that comes after says that.
# A set without pods forgets the version below a partition: after a stop in the midst of a release, `make rollback` comes before the start.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ashlar
resources:
  - ../../../base/store
  - ../../../parameters
patches:
  - path: replicas.yaml
replacements:
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.registry}
    targets:
      - select: {kind: StatefulSet}
        fieldPaths: ['spec.template.spec.containers.[name=store].image']
        options: {delimiter: /, index: -1}
