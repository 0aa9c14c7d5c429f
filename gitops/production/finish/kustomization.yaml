# The overlay's last step. Transformers run after its components, patches, `namespace:`, `replicas:` and `images:`.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - values.yaml
  - certificate.yaml
  - pods.yaml
  - source.yaml
  - markers.yaml
