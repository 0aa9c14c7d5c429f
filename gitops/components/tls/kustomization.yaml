# The API and the peers speak TLS alone, with certificates of the Secret ashlar-tls (tls.crt, tls.key, ca.crt), read again
# when it changes. The Secret comes from cert-manager (component tls/cert-manager) or from ./make-certificates.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
components:
  - ../main-container
patches:
  - target: {kind: StatefulSet}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_TLS_DIR, value: /etc/ashlar/tls}
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: tls, mountPath: /etc/ashlar/tls, readOnly: true}
      - op: add
        path: /spec/template/spec/volumes/-
        value:
          name: tls
          secret: {secretName: ashlar-tls, defaultMode: 0440}
  # the CronJob of the component backup, when that stands before this one
  - target: {kind: CronJob}
    patch: |
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_STORE_URL, value: 'https://store:8080'}
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_CA_FILE, value: /etc/ashlar/tls/ca.crt}
      - op: add
        path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts/-
        value: {name: tls, mountPath: /etc/ashlar/tls, readOnly: true}
      - op: add
        path: /spec/jobTemplate/spec/template/spec/volumes/-
        value:
          name: tls
          secret:
            secretName: ashlar-tls
            defaultMode: 0444
            items: [{key: ca.crt, path: ca.crt}]
  # likewise the archiver of the component backup/continuous
  - target: {kind: Deployment, name: archiver}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_STORE_URL, value: 'https://store:8080'}
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: {name: ASHLAR_CA_FILE, value: /etc/ashlar/tls/ca.crt}
      - op: add
        path: /spec/template/spec/containers/0/volumeMounts/-
        value: {name: tls, mountPath: /etc/ashlar/tls, readOnly: true}
      - op: add
        path: /spec/template/spec/volumes/-
        value:
          name: tls
          secret:
            secretName: ashlar-tls
            defaultMode: 0444
            items: [{key: ca.crt, path: ca.crt}]
