image:
  # Host of the registry, and the path before the prefix.
  registry: registry.example
  # Stands before `store` and `coordinator`. Use `ashlar-` where a registry takes one name behind the user's (Docker Hub).
  prefix: ashlar/
  # Default: the chart's appVersion. Write it in quotes: YAML reads 1.10 as the number 1.1.
  tag:
  # Name of a Secret of type docker-registry.
  pullSecret:

# Whether requests need a token of the Secret ashlar-auth. The processes use that Secret in either case.
auth: true
# A Job creates the Secrets ashlar-auth and ashlar-tls if they are missing, and never changes one. Set false if your own
# tools make them (docs/operations/overlay.md#secrets).
createSecrets: true

logins:
  # Pods and people log in as themselves (docs/operations/security.md). Needs `auth`.
  enabled: false
  # The text of the file `access`, with lines such as `serviceaccount:shop/api write@team-a`. A change restarts no pod.
  access: ''
  # The audience of the pods' projected tokens. Default: the release's namespace.
  audience:
  oidc:
    # The https URL of the provider with which people log in.
    issuer:
    # The client ID for which it issues their tokens, or several with commas.
    audience:
    # The provider's CA as PEM, unless it is a public one.
    ca:
    # Defaults: email and groups.
    userClaim:
    groupsClaim:
    # The port that the NetworkPolicy opens. Default: that of the issuer. Behind a Service, give the port of its pods.
    port:

store:
  # Three or more. One or two are for a trial: shards then keep that number of replicas.
  replicas: 3
  # Size of each claim. Kubernetes does not let it change here later: see rollout.diskSize.
  storage: 4Gi
  # Image tag of this service alone. Default: image.tag.
  tag:
  # Only pods with this ordinal and above are updated: replicas - 1 gives a canary. Needs rollout.automatic=false.
  partition: 0
  # Settings by name (docs/settings.md): a value, or {valueFrom: ...}.
  env: {}
  resources:
    requests: {cpu: 100m, memory: 384Mi}
    limits: {memory: 768Mi}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName:
  podAnnotations: {}
  podLabels: {}
  service:
    type: ClusterIP
    annotations: {}

# The same values as for the stores.
coordinator:
  # One, three or five.
  replicas: 3
  storage: 1Gi
  tag:
  partition: 0
  env: {}
  resources:
    requests: {cpu: 100m, memory: 384Mi}
    limits: {memory: 768Mi}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName:
  podAnnotations: {}
  podLabels: {}
  service:
    type: ClusterIP
    annotations: {}

# For all pods, including those of the Jobs and the archiver. The values of a service or of `backup` take precedence,
# and their tolerations are added.
pods:
  labels: {}
  annotations: {}
  nodeSelector: {}
  tolerations: []
  priorityClassName:

rollout:
  # The leading coordinator judges each change of the stores on a canary, and takes a bad one back
  # (docs/operations/automatic.md). `helm --wait` returns before the verdict. It also reports the cluster's health to
  # Argo CD, and the last backup to `ashlar status` (docs/operations/health.md).
  automatic: true
  # How long the updated pods are judged before each further pod.
  soak: 60s
  # How long a step may wait for a pod or for evidence.
  timeout: 10m
  # Such as 'LATENCY_FACTOR=5 LAG_MAX=30'.
  thresholds: ''
  # Raise this number to judge a rejected revision again.
  retry: 0
  # Raise this number to roll out the revision of that upgrade without judgement.
  skip: 0
  # The coordinator grows the stores' claims to this size, also those of later stores. Leave store.storage as it is.
  diskSize:

etcd:
  # etcd's API on port 2379 of the stores.
  enabled: true
  # Keyspaces by name, each with a Service: `team-a: {quota: 128MiB, rate: 500, retention: 1h}`.
  # Each needs a quota, and a retention here or below; 0 means no limit. Removing one here deletes no data.
  keyspaces: {}
  # History that automatic compaction leaves to keyspaces without a retention: 1h, 10000rev, or 0 to keep all.
  retention: 0
  # Clients may log in by a certificate of the CA in the Secret ashlar-etcd-clients. Needs tls.enabled.
  clientCertificates: false

tls:
  # TLS on all ports, with the Secret ashlar-tls. Change it in a running cluster only together with `stopped`.
  enabled: true
  certManager:
    # cert-manager makes a CA and that Secret. Without it, renew the certificate each year with
    # gitops/components/tls/make-certificates.
    enabled: false
    # Further names of the certificate, such as that of a load balancer.
    dnsNames: []

backup:
  # A CronJob that writes backups into the claim `backup`, which stays when the release is uninstalled.
  enabled: true
  # Required. Each backup is copied to the bucket that this Secret names (docs/operations/backup.md). With `none`, the
  # backups stay in the claim.
  s3Secret:
  schedule: 30 2 * * *
  keep: 7
  # Writes checkpoints instead of logical files. A restore seeds the cluster from them.
  checkpoint: false
  # Eight times the data.
  storage: 5Gi
  continuous:
    # An archiver that ships every write to that bucket, for point-in-time recovery (docs/operations/backup.md).
    enabled: false
    # How far back a recovery can go. Defaults to 168h.
    keep:
  # These apply to the restore Job and the archiver, too.
  serviceAccount:
    # An account for the Jobs alone, to which a cloud identity can be bound. Otherwise they run as `store`.
    create: false
    # Defaults to `backup`. Without `create`, names an existing account.
    name:
    annotations: {}
  env: {}
  resources:
    requests: {cpu: 50m, memory: 96Mi}
    limits: {memory: 256Mi}
  nodeSelector: {}
  tolerations: []
  affinity: {}
  priorityClassName:
  podAnnotations: {}
  podLabels: {}

# Empty disks serve nothing while there are backups. To start empty instead of restoring, give the ID that the log of the
# Job init names. It deletes nothing, and has no effect on a cluster that has data.
wipe:

restore:
  # A Job that fills an empty cluster from the newest backup. Needs backup.enabled. Set it back when the Job is done.
  # Together with `stopped`, the Job is named verify-backup, and only verifies that backup.
  enabled: false
  # A file of the claim, in place of the newest.
  file:
  claim: backup
  # In place of backup.resources, as a whole. If neither is changed, the limit is 768Mi, for the conversion of a checkpoint.
  # To reserve space for temporary files: {requests: {cpu: 50m, memory: 96Mi, ephemeral-storage: 9Gi}, limits: {memory: 768Mi}}
  resources: {}

monitoring:
  # PodMonitor, alerts and Grafana's dashboard. Needs the Prometheus operator.
  enabled: false
  # Where Prometheus runs.
  namespace: monitoring
  # Labels by which Prometheus selects the PodMonitor and the alerts.
  labels: {release: kube-prometheus-stack}

# No pods; all data stays.
stopped: false
# Spread the pods of each service over the nodes' zones.
zoneSpread: false
# No two stores share a node, and no two coordinators. A pod stays Pending while no such node is free, so set false on
# fewer nodes than stores.
separateNodes: true
# Of all claims. Default: that of the cluster.
storageClass:
clusterDomain: cluster.local
# A port of the API server other than 443, 6443, 8443 and 16443.
apiServerPort:
# Leave the pods' user and group to OpenShift.
openshift: false
