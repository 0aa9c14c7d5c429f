# Keeps the archiver's own tolerations for ../finish/pods.yaml. It never reaches the cluster.
apiVersion: v1
kind: PodTemplate
metadata:
  name: tolerations
  annotations: {config.kubernetes.io/local-config: 'true'}
