# The names of components/tls/cert-manager follow the namespace and the DNS domain. Append further names to that list.
apiVersion: builtin
kind: ReplacementTransformer
metadata:
  name: certificate
replacements:
  - source: {kind: StatefulSet, name: store, fieldPath: metadata.namespace}
    targets:
      - select: {kind: Certificate, name: ashlar-tls}
        fieldPaths: [spec.dnsNames.2, spec.dnsNames.3, spec.dnsNames.4, spec.dnsNames.5, spec.dnsNames.6,
                     spec.dnsNames.7, spec.dnsNames.8, spec.dnsNames.9, spec.dnsNames.10, spec.dnsNames.14,
                     spec.dnsNames.15, spec.dnsNames.16, spec.dnsNames.17, spec.dnsNames.18, spec.dnsNames.19]
        options: {delimiter: ., index: 1}
      - select: {kind: Certificate, name: ashlar-tls}
        fieldPaths: [spec.dnsNames.11, spec.dnsNames.12, spec.dnsNames.13, spec.dnsNames.20, spec.dnsNames.21,
                     spec.dnsNames.22]
        options: {delimiter: ., index: 2}
  - source: {kind: ConfigMap, name: parameters, fieldPath: data.clusterDomain}
    targets:
      - select: {kind: Certificate, name: ashlar-tls}
        fieldPaths: [spec.dnsNames.2, spec.dnsNames.5, spec.dnsNames.8, spec.dnsNames.11, spec.dnsNames.14,
                     spec.dnsNames.17, spec.dnsNames.20]
        options: {delimiter: .svc., index: 1}
