# The authority signs itself; nobody outside this namespace is believed.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: ashlar-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: ashlar-authority
spec:
  isCA: true
  commonName: Ashlar authority
  secretName: ashlar-authority
  duration: 87600h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never} # clients trust this key
  issuerRef: {kind: Issuer, name: ashlar-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: ashlar-authority
spec:
  ca:
    secretName: ashlar-authority
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: ashlar-tls
spec:
  secretName: ashlar-tls
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  # Names in another namespace than ashlar: patch this list.
  dnsNames:
    - store
    - coordinator
    # the Services of keyspaces
    - '*.ashlar.svc.cluster.local'
    - '*.ashlar.svc'
    - '*.ashlar'
    - store.ashlar.svc.cluster.local
    - store.ashlar.svc
    - store.ashlar
    - store-headless.ashlar.svc.cluster.local
    - store-headless.ashlar.svc
    - store-headless.ashlar
    - '*.store-headless.ashlar.svc.cluster.local'
    - '*.store-headless.ashlar.svc'
    - '*.store-headless.ashlar'
    - coordinator.ashlar.svc.cluster.local
    - coordinator.ashlar.svc
    - coordinator.ashlar
    - coordinator-headless.ashlar.svc.cluster.local
    - coordinator-headless.ashlar.svc
    - coordinator-headless.ashlar
    - '*.coordinator-headless.ashlar.svc.cluster.local'
    - '*.coordinator-headless.ashlar.svc'
    - '*.coordinator-headless.ashlar'
    # a port that kubectl forwards
    - localhost
  ipAddresses: [127.0.0.1]
  issuerRef: {kind: Issuer, name: ashlar-authority}
