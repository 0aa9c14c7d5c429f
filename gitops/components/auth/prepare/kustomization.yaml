# What the component auth brings, all but the asking: processes show each other the token of the Secret, the backup has its own, nobody
# is refused. One roll-out with this before the one with auth, and a cluster that serves goes over without a stop.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../../main-container
patches:
  - target: {kind: StatefulSet}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_AUTH_TOKENS_FILE, value: /etc/ashlar/auth/tokens.json}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_AUTH_PEER_TOKEN_FILE, value: /etc/ashlar/auth/peer-token}
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: auth, mountPath: /etc/ashlar/auth, readOnly: true}
      - op: add
        path: /spec/template/spec/volumes/-
        value:
          name: auth
          secret:
            secretName: ashlar-auth
            defaultMode: 0440
            items: [{key: tokens.json, path: tokens.json}, {key: peer-token, path: peer-token}]
  # the CronJob of the component backup, when that stands before this one: a backup is for administrators
  - target: {kind: CronJob}
    patch: |
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/env/-
        value:
          name: ASHLAR_TOKEN
          valueFrom: {secretKeyRef: {name: ashlar-auth, key: backup-token}}
