# The suites that need no Kubernetes cluster and no outside test suite. .ci/run has the others (docs/testing.md).
name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  make:
    name: make ${{ matrix.target }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        target: [test, lint, test SUITE=rest, test SUITE=faults, test SUITE=example, test SUITE=release]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the lint and the suite `release` read the commit of the last release
          persist-credentials: false
      - uses: ./.github/actions/setup
      # As root, because the tests of full disks mount a tmpfs. Maven keeps the runner's cached repository.
      - run: sudo -E env "PATH=$PATH" "MAVEN_OPTS=-Duser.home=$HOME" make ${{ matrix.target }}
      - if: always()
        run: sudo chown -R "$USER" . ~/.m2
      - run: bin/test-summary --no-skips
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: reports-${{ strategy.job-index }}
          path: |
            services/**/target/surefire-reports
            services/tests/acceptance/target/**/*.log
          if-no-files-found: ignore
          retention-days: 7
