# Both services with automatic canaries, tokens, etcd's API and nightly backups. It also has every optional workload,
# marked `ashlar.dev/omit`, so that components such as tls reach them in any order. ../finish drops the marked objects.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base/coordinator
  - ../../base/store
  - tolerations.yaml
configMapGenerator:
  - name: parameters
    literals:
      - clusterDomain=cluster.local
      - oidcPort=443
      - partition=0
      - prometheusNamespace=monitoring
      - prometheusRelease=kube-prometheus-stack
      - recoverDisk=2Gi
      - recoverExclude=
      - recoverTimeline=
      - restoreFrom=/backup
    options:
      annotations: {config.kubernetes.io/local-config: 'true'}
components:
  - ../../components/automatic/controller
  - ../../components/automatic/health
  - ../../components/automatic/metrics
  - ../../components/backup
  - ../../components/backup/continuous
  - ../../components/restore
  - ../../components/recover
  - ../../components/auth
  - ../../components/etcd
patches:
  - path: rollout.yaml
  - path: zones.yaml
  - target: {name: archiver|store-archiver|restore|recover|store-recover}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/omit: unused}}}'
  - target: {kind: PersistentVolumeClaim, name: backup}
    patch: '{kind: Any, metadata: {name: any, annotations: {kustomize.toolkit.fluxcd.io/prune: disabled}}}'
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: store}
      spec: {template: {spec: {containers: [{name: store, env: [{name: ASHLAR_LOG_RESERVE, $patch: delete}]}]}}}
replacements:
  - source: {kind: Deployment, name: archiver, fieldPath: spec.template.spec.tolerations}
    targets:
      - {select: {kind: PodTemplate}, fieldPaths: [template.spec.tolerations], options: {create: true}}
# The overlay's `images:` then sets the version of all workloads.
images:
  - {name: set, newName: ashlar/store}
