# shellcheck shell=bash disable=SC2154,SC2034 # sourced by ../demo
# The demo's git host: a pod whose `git daemon` lets Argo CD read. Pushes go through `kubectl exec`, so this machine
# opens no port, and needs no route to the pods.

repository_namespace=ashlar-demo

# Sets GIT_URL and GIT_PUSH_URL.
repository_up() { # IMAGE: one with sh and git
  k create namespace $repository_namespace > /dev/null
  k -n $repository_namespace apply -f - > /dev/null << Y
apiVersion: v1
kind: Pod
metadata: {name: git, labels: {app: git}}
spec:
  terminationGracePeriodSeconds: 0
  automountServiceAccountToken: false
  containers:
    - name: git
      image: $1
      command: [sh, -c, 'git init -q --bare -b main /git/demo.git && exec git daemon --export-all --base-path=/git']
      startupProbe: {tcpSocket: {port: 9418}, periodSeconds: 1, failureThreshold: 60}
      volumeMounts: [{name: git, mountPath: /git}]
  volumes: [{name: git, emptyDir: {}}]
---
apiVersion: v1
kind: Service
metadata: {name: git}
spec:
  selector: {app: git}
  ports: [{port: 9418}]
Y
  k -n $repository_namespace wait --for=condition=Ready pod/git --timeout=600s > /dev/null
  # By address: the Argo CD of the test cluster runs outside of pods, without their DNS.
  GIT_URL=git://$(k -n $repository_namespace get service git -o 'jsonpath={.spec.clusterIP}')/demo.git
  GIT_PUSH_URL=$repository_namespace:/git/demo.git
  GIT_SSH_COMMAND=$(printf %q "$repository/services/tests/e2e/lib/git-transport")
  export GIT_SSH_COMMAND GIT_SSH_VARIANT=simple DEMO_APPLICATION=$namespace
}

# Argo CD's own image has git.
argocd_image() { ka get deployment argocd-repo-server -o 'jsonpath={.spec.template.spec.containers[0].image}'; }
