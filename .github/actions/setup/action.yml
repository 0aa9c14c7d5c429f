name: Set up the build
description: JDK 25 with a Maven cache, and the programs that the tests and the linters call.
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: '25'
        cache: maven
    - uses: mamba-org/setup-micromamba@v2
      with:
        environment-name: tools
        create-args: actionlint etcd kubernetes-client kubernetes-helm kustomize seaweedfs shellcheck
        condarc: |
          channels: [conda-forge]
        init-shell: none
    # The runner's image has Maven, Chromium, zstd, Go, Node.js and Python. The package prometheus has promtool.
    - shell: bash
      run: |
        echo "$MAMBA_ROOT_PREFIX/envs/tools/bin" >> "$GITHUB_PATH"
        echo "ETCD=$MAMBA_ROOT_PREFIX/envs/tools/bin/etcd" >> "$GITHUB_ENV"
        sudo apt-get -q update
        sudo apt-get -q -y install --no-install-recommends mawk original-awk prometheus zsh
        sudo systemctl stop prometheus
