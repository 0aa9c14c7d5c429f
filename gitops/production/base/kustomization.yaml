# Both services with automatic canaries, tokens, etcd's API and nightly backups. It also has every optional workload,
# marked `ashlar.dev/omit`, so that components such as tls reach them in any order. ../finish drops the marked objects.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../base/coordinator
  - ../../base/store
  - access.yaml
  - network.yaml
  - backup.yaml
  - archiver.yaml
  - restore.yaml
  - recover.yaml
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
      - wipe=
    options:
      annotations: {config.kubernetes.io/local-config: 'true'}
# The order of the patches decides the order of the variables, and another order would restart all pods.
patches:
  - path: coordinator.yaml
  - {path: tokens.yaml, target: {kind: StatefulSet}}
  - target: {kind: StatefulSet, name: store}
    patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: store}
      spec: {template: {spec: {containers: [{name: store, env: [{name: ASHLAR_AUTH, value: 'on'}]}]}}}
  - target: {kind: StatefulSet, name: coordinator}
    patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: coordinator}
      spec: {template: {spec: {containers: [{name: coordinator, env: [{name: ASHLAR_AUTH, value: 'on'}]}]}}}
  # etcd's API
  - target: {kind: StatefulSet, name: store}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_ETCD_PORT, value: '2379'}
      - op: add
        path: /spec/template/spec/containers/0/ports/-
        value: {name: etcd, containerPort: 2379, protocol: TCP}
  - target: {kind: Service, name: store|store-headless}
    patch: |
      - op: add
        path: /spec/ports/-
        value: {name: etcd, port: 2379, targetPort: etcd, protocol: TCP}
  - target: {kind: NetworkPolicy, name: store} # whoever may reach the HTTP API
    patch: |
      - op: test
        path: /spec/ingress/0/ports/0/port
        value: http
      - op: add
        path: /spec/ingress/0/ports/-
        value: {port: etcd, protocol: TCP}
  - path: rollout.yaml
  - path: zones.yaml
  - target: {name: archiver|store-archiver|restore|recover|store-recover}
    patch: '{kind: Any, metadata: {name: any, annotations: {ashlar.dev/omit: unused}}}'
replacements:
  - source: {kind: Deployment, name: archiver, fieldPath: spec.template.spec.tolerations}
    targets:
      - {select: {kind: PodTemplate}, fieldPaths: [template.spec.tolerations], options: {create: true}}
