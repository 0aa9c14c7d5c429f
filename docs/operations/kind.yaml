# A cluster for trying it out: kind create cluster --config docs/operations/kind.yaml
# The image is one of kind 0.31, whose default, Kubernetes 1.35.0, does not replace a broken pod after a rollback.
kind: Cluster
apiVersion: kind.x-k8s.io/v1alpha4
nodes:
  - role: control-plane
    image: kindest/node:v1.34.3@sha256:08497ee19eace7b4b5348db5c6a1591d7752b164530a36f855cb0f2bdcbadd48
  - role: worker
    image: kindest/node:v1.34.3@sha256:08497ee19eace7b4b5348db5c6a1591d7752b164530a36f855cb0f2bdcbadd48
    labels: {topology.kubernetes.io/zone: zone-a}
  - role: worker
    image: kindest/node:v1.34.3@sha256:08497ee19eace7b4b5348db5c6a1591d7752b164530a36f855cb0f2bdcbadd48
    labels: {topology.kubernetes.io/zone: zone-b}
  - role: worker
    image: kindest/node:v1.34.3@sha256:08497ee19eace7b4b5348db5c6a1591d7752b164530a36f855cb0f2bdcbadd48
    labels: {topology.kubernetes.io/zone: zone-c}
