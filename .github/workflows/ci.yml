# Runs the tests and the linters on each push and pull request.
name: ci

on:
  push:
    branches: ["**"] # release.yml runs the same for a tag.
  pull_request:

permissions:
  contents: read

# A newer push makes the run for an older one needless.
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      # Some tests make network and mount namespaces. --init reaps the processes that tests kill.
      options: --privileged --init
    steps:
      # Without git, the next step would download an archive instead of a clone.
      - name: Install git
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends git ca-certificates
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The package version counts the commits.
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: tools/install-toolchain
      - run: .ci/run
