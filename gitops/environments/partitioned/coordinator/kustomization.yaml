# The installation of overlays/rolling, spread over zones, with a rollout that stops where rollout.yaml says.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../overlays/rolling/coordinator
components:
  - ../../../components/zone-spread
patches:
  - path: rollout.yaml
