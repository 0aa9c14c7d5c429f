# A backup every night into a claim of its own: docs/operations/backup.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backup
  annotations:
    # a backup outlives the application that made it
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
    # and is no difference for an overlay that drops the claim
    argocd.argoproj.io/compare-options: IgnoreExtraneous
    # where volumes are made for the first pod, the claim is pending until the first night
    argocd.argoproj.io/ignore-healthcheck: "true"
spec:
  accessModes: [ReadWriteOnce]
  volumeMode: Filesystem
  resources:
    requests:
      storage: 5Gi
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
  annotations:
    # a night without a backup is told by the alert AshlarBackupOld, and is no reason to call the stores degraded
    argocd.argoproj.io/ignore-healthcheck: "true"
    # coordinators with empty disks make the Job init from this template; it lets them start if there is no backup
    ashlar.dev/init: wanted
    ashlar.dev/wipe: '' # the parameter wipe
spec:
  schedule: 30 2 * * *
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 1
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 3
      activeDeadlineSeconds: 21600
      # exit code 4: made, and not copied out of the cluster. Another try would make another backup, and push out an old one
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes: {containerName: backup, operator: In, values: [4]}
          - action: Ignore # an eviction is no failure
            onPodConditions: [{type: DisruptionTarget, status: 'True'}]
      template:
        metadata:
          labels:
            app.kubernetes.io/name: store-backup
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          serviceAccountName: store # for its pull secrets
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: ashlar/store
              args: [backup, /backup]
              env:
                - {name: ASHLAR_KEEP, value: "7"}
                - name: ASHLAR_TOKEN
                  valueFrom: {secretKeyRef: {name: ashlar-auth, key: backup-token}}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: backup, mountPath: /backup}
                - {name: tmp, mountPath: /tmp}
              resources:
                requests: {cpu: 50m, memory: 96Mi}
                limits: {memory: 256Mi}
          volumes:
            - name: backup
              persistentVolumeClaim: {claimName: backup}
            - name: tmp
              emptyDir: {sizeLimit: 32Mi}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: init
rules:
  - {apiGroups: [batch], resources: [cronjobs], resourceNames: [backup], verbs: [get]}
  - {apiGroups: [batch], resources: [jobs], resourceNames: [init], verbs: [get, create, patch]}
  - {apiGroups: [batch], resources: [jobs], resourceNames: [restore], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: init
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: init}
subjects:
  - {kind: ServiceAccount, name: coordinator}
---
# Nobody reaches the Job; it reaches DNS and the stores.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: store-backup
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: store-backup
  policyTypes: [Ingress, Egress]
  egress:
    # DNS; on OpenShift its pods listen on 5353
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
        - {port: 5353, protocol: UDP}
        - {port: 5353, protocol: TCP}
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: store
              app.kubernetes.io/part-of: ashlar
      ports:
        - {port: 8080, protocol: TCP}
