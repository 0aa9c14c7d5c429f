# TLS on all ports and in all Jobs, with the Secret ashlar-tls. A running cluster needs a stop for this change.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../../components/tls
  - ../../components/restore/tls
