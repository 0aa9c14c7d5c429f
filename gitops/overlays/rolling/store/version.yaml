# The version that runs, in every environment. Before the first install, `make images` replaces the placeholder tag.
# Releases of Ashlar never change the tag, so that a merge cannot change your version.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
spec:
  template:
    spec:
      containers:
        - name: store
          image: ashlar/store:0.1.0
