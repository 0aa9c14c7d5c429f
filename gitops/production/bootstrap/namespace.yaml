# It must exist before the first sync, for the Secrets.
apiVersion: v1
kind: Namespace
metadata:
  name: ashlar
