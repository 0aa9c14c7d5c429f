# Takes what the disk of one store has, as a backup: docs/operations/restore.md. The store must be stopped.
# To be changed: registry and version of the image, and the claim behind `data`. For several disks: one volume and one --from for each.
# The backup gets a claim of its own, which follows the pod to where the disk is. It wants the room of all data, once and a half.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: recovered
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 5Gi
---
apiVersion: v1
kind: Pod
metadata:
  name: recover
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
    - name: recover
      image: registry.example/ashlar/store:0.8.0
      args: [recover, --from, /data, /backup/recovered.backup]
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: backup, mountPath: /backup}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data-store-0}
    - name: backup
      persistentVolumeClaim: {claimName: recovered}
    - name: tmp
      emptyDir: {sizeLimit: 32Mi}
