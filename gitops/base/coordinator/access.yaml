# Only components/automatic gives the coordinators a role and a token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: coordinator
automountServiceAccountToken: false
