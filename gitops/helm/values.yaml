# Values that are empty here have the default of the manifests.

image:
  # host of the registry, and what stands before the prefix
  registry: registry.example
  # what stands before `store` and `coordinator`; `ashlar-` where a registry takes one name behind the user's (Docker Hub)
  prefix: ashlar/
  # the version of the chart
  tag:
  # name of a Secret of type docker-registry
  pullSecret:

# Whether requests must show a token, of the Secret ashlar-auth
auth: true
# Whether the chart makes that Secret, unless it is there. Only `helm install` and `helm upgrade` can see what is there: where Argo CD renders
# the chart, say false and make it yourself (gitops/components/auth/make-tokens).
makeTokens: true

store:
  # three or more
  replicas:
  # size of each claim; it cannot be changed here later
  storage:

coordinator:
  # one, three or five; it cannot be changed later
  replicas:
  storage:
  # further variables by name, such as ASHLAR_SHARDS: docs/settings.md
  env: {}

# of all claims; empty for the default of the cluster
storageClass:
