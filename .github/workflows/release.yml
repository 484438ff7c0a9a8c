# Tests every change and builds both packages. A tag vVERSION also publishes them as a release.
name: Test and release

on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:

permissions:
  contents: read

env:
  CMAKE_COMPILE_WARNING_AS_ERROR: "ON" # tests/build.sh passes it to CMake

defaults:
  run:
    shell: bash

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    container:
      image: debian:12
      options: --privileged --init # some tests create namespaces
    steps:
      # Without git, the checkout would be a plain directory, and the tests list its files with git.
      - name: Install git
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Build and test
        run: |
          tests/run.sh --preset release --default --extended
          tests/run.sh --preset release --release -R '^integration/(package|static)$'
      - name: Build the packages
        run: |
          cmake/optimize.sh deb tarball
          mkdir build/dist
          tests/packages.sh cross
          cmake/arm64.sh
          cp build/optimized/herdc_*.deb build/{optimized,arm64}/herdc-*.tar.gz build/dist/
          cd build/dist
          sha256sum herdc* >SHA256SUMS
      - uses: actions/upload-artifact@v4
        with:
          name: packages
          path: build/dist/
          if-no-files-found: error

  # Installs each package as docs/how-to/install.md describes, on a system without the build dependencies.
  install:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    strategy:
      matrix:
        include:
          - image: debian:12
            command: apt-get update && apt-get install --yes ./herdc_*.deb
          - image: ubuntu:22.04
            command: tar -xzf herdc-*-linux-x86_64.tar.gz -C /usr/local --strip-components=1
    container: ${{ matrix.image }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - name: Install herdc
        run: ${{ matrix.command }}
      - name: Compile an example
        run: herdc build --locked examples/factual/cluster.herd

  # Runs the README's quickstart on a real Ubuntu, behind ufw. This job has never been run, so no release waits for it.
  quickstart:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v4
        with:
          name: packages
      - name: Prepare the host
        run: |
          sudo tar -xzf herdc-*-linux-x86_64.tar.gz -C /usr/local --strip-components=1
          sudo apt-get update
          sudo apt-get install --yes skopeo ufw
          sudo ufw allow 22,80,443/tcp
          sudo ufw --force enable
      # The runner has Docker already, whose packages conflict with those of the first command.
      - name: Run the quickstart
        run: |
          sed -nE '/^.{3}sh quickstart$/,/^.{3}$/p' README.md |
            sed '1d; $d; /^apt-get /d; s/^herdc deploy$/& --yes/' >"$RUNNER_TEMP/quickstart.sh"
          cd "$RUNNER_TEMP"
          sudo sh -e quickstart.sh | tee output
      - name: Check the result
        working-directory: ${{ runner.temp }}
        run: |
          url=$(grep -oE 'http://[0-9.]+/' output | tail -n 1)
          curl --silent --show-error --fail "$url" | grep 'Hello from herdc'
          sudo sh -ec 'cd shop; herdc status; herdc deploy --yes --locked' | tee output
          grep '^No changes' output

  release:
    if: github.ref_type == 'tag'
    needs: install
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: packages
      # The file names contain the version, so this fails if the tag differs from the version in CMakeLists.txt.
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          version=${GITHUB_REF_NAME#v}
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes \
            "herdc_${version}_amd64.deb" "herdc-$version-linux-x86_64.tar.gz" SHA256SUMS
