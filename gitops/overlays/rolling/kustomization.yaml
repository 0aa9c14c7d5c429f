# One Ashlar cluster whose stores get each change by a plain rolling update: README.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: ashlar
resources:
  - ../../production/base
images:
  - {name: ashlar/store, newName: registry.example/ashlar/store, newTag: 'VERSION'}
  - {name: ashlar/coordinator, newName: registry.example/ashlar/coordinator, newTag: 'VERSION'}
replicas:
  - {name: store, count: 3}
  - {name: coordinator, count: 3} # 1, 3 or 5
components: # in any order
  - ../../production/rolling # the difference from ../production
  # - ../../production/tls
  # - ../../production/s3
  # - ../../production/archiver
  # - ../../production/monitoring
  # - ../../production/pull-secret
  # - ../../production/partition
  # - ../../production/stop
  # - ../../production/recover
  # - ../../production/restore
patches:
  - {path: pods.yaml, target: {kind: StatefulSet|Deployment|Job|CronJob}}
  - path: settings.yaml
configMapGenerator:
  - {name: parameters, behavior: merge, envs: [parameters.env]}
generatorOptions: # old pods need their ConfigMaps and Secrets when a canary is taken back
  labels: {ashlar.dev/generated: 'true'}
  annotations: {argocd.argoproj.io/sync-options: Prune=false, argocd.argoproj.io/compare-options: IgnoreExtraneous}
transformers:
  - ../../production/finish
