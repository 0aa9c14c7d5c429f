# The version that runs, in every environment. Before the first install, `make images` replaces the placeholder tag.
# Releases of Ashlar never change the tag, so that a merge cannot change your version.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: coordinator
spec:
  template:
    spec:
      containers:
        - name: coordinator
          image: ashlar/coordinator:0.1.0
