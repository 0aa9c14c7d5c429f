# Publishes a version when its tag is pushed. docs/testing.md lists the variables and the secret.
name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

concurrency:
  group: release-${{ github.ref }}

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: make release-check
        env:
          GIT_TAG: ${{ github.ref_name }}
          REGISTRY: ${{ vars.REGISTRY }}

  test:
    needs: check
    uses: ./.github/workflows/test.yml

  publish:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write
      packages: write
    env:
      GIT_TAG: ${{ github.ref_name }}
      REGISTRY: ${{ vars.REGISTRY }}
      IMAGE_PREFIX: ${{ vars.IMAGE_PREFIX || 'ashlar/' }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: graalvm/setup-graalvm@v1
        with:
          # The tags jdk-25* of GraalVM's community edition end at 25.0.2, without the JDK's later security fixes.
          distribution: mandrel
          version: mandrel-latest
          java-version: '25'
          set-java-home: 'false'
      - run: make native-build
      # The workflow's token goes only to a registry for which the owner has chosen it.
      - run: make registry-login
        env:
          REGISTRY_USERNAME: ${{ vars.REGISTRY_LOGIN == 'github' && github.actor || vars.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ vars.REGISTRY_LOGIN == 'github' && github.token || secrets.REGISTRY_PASSWORD }}
      - run: make publish-release
      - run: make github-release
        env:
          GH_TOKEN: ${{ github.token }}
