# Runs what takes too long for every change: the slow tests, clang-tidy and the fuzzers.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

env:
  CMAKE_COMPILE_WARNING_AS_ERROR: "ON" # tests/build.sh passes it to CMake

defaults:
  run:
    shell: bash

jobs:
  run:
    name: ${{ matrix.name }}
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        include:
          - name: Fast tests and sanitizers
            command: .ci/run packages build fast asan posix posix_unit format lint docs
          - name: Sweeps and packages
            command: tests/run.sh --sweep --release
          - name: Integration tests
            command: tests/run.sh --integration
          - name: Scenarios, first half
            command: tests/run.sh --e2e -E '^scenarios/deploy-[m-z]'
          - name: Scenarios, second half
            command: tests/run.sh --e2e -R '^scenarios/deploy-[m-z]'
          - name: clang-tidy
            command: .ci/run tidy
          - name: Fuzzers
            command: tests/fuzz/run.sh
    container:
      image: debian:12
      options: --privileged --init # the tests create namespaces and run dockerd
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
      - name: ${{ matrix.name }}
        run: ${{ matrix.command }}
