{{- if ((.Values.tls).certManager).enabled }}
{{- $namespace := .Release.Namespace }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: ashlar-self-signed
  namespace: {{ quote $namespace }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: ashlar-authority
  namespace: {{ quote $namespace }}
spec:
  isCA: true
  commonName: Ashlar authority
  secretName: ashlar-authority
  duration: 87600h
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {kind: Issuer, name: ashlar-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: ashlar-authority
  namespace: {{ quote $namespace }}
spec:
  ca:
    secretName: ashlar-authority
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: ashlar-tls
  namespace: {{ quote $namespace }}
spec:
  secretName: ashlar-tls
  duration: 2160h
  renewBefore: 720h
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  usages: [digital signature, server auth, client auth]
  dnsNames:
    - store
    - coordinator
    {{- range list "*" "store" "store-headless" "*.store-headless" "coordinator" "coordinator-headless" "*.coordinator-headless" }}
    - "{{ . }}.{{ $namespace }}.svc.{{ $.Values.clusterDomain | default "cluster.local" }}"
    - "{{ . }}.{{ $namespace }}.svc"
    - "{{ . }}.{{ $namespace }}"
    {{- end }}
    - localhost
    {{- range .Values.tls.certManager.dnsNames }}
    - {{ quote . }}
    {{- end }}
  ipAddresses: [127.0.0.1]
  issuerRef: {kind: Issuer, name: ashlar-authority}
{{- end }}
