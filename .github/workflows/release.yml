# Tests a tagged commit, makes its release files, tests their programs, and keeps them with the run. It publishes nothing.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      # The Debian packages and the wheel depend on the libraries of the system that builds them.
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
      - run: tools/release --arm64
      # .ci/run has tested a build with less optimisation.
      - run: tools/test --no-install --packaged --all
      # The GPL, the LGPL and the MPL require source code beside the tarball and the image.
      - run: tools/release --no-profile --arm64 sources
      - uses: actions/upload-artifact@v4
        with:
          name: ringkv-release
          path: build/dist/
          if-no-files-found: error
          compression-level: 0
