# The stores serve etcd's API on port 2379, for programs that need etcd (docs/etcd.md). For the stores' overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../main-container
patches:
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
  # whoever may reach the API
  - target: {kind: NetworkPolicy, name: store}
    patch: |
      - op: test
        path: /spec/ingress/0/ports/0/port
        value: http
      - op: add
        path: /spec/ingress/0/ports/-
        value: {port: etcd, protocol: TCP}
