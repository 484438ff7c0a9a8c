# Builds herdc on macOS and tries the commands that run no shell script. It is started manually, publishes nothing, and
# has never been run; see docs/how-to/install.md.
name: macOS

on: workflow_dispatch

permissions:
  contents: read

jobs:
  build:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - name: Install the dependencies
        run: |
          brew install antlr antlr4-cpp-runtime boost cli11 fmt libarchive mimalloc nettle ninja nlohmann-json re2 \
            tomlplusplus utf8proc xz yaml-cpp zstd
      - name: Build
        run: |
          prefix=$(brew --prefix)
          cmake --preset release -DBUILD_TESTING=OFF -DCMAKE_PREFIX_PATH="$prefix;$prefix/opt/libarchive" \
            -DCMAKE_COMPILE_WARNING_AS_ERROR=ON \
            -DCMAKE_CXX_FLAGS="-isystem $prefix/include -isystem $prefix/opt/libarchive/include"
          cmake --build build/release --target herdc
      - name: Test
        env:
          HERDC: ${{ github.workspace }}/build/release/herdc
          PYTHONPATH: tests/cli/helpers
        run: |
          "$HERDC" fmt --check examples
          "$HERDC" build --check examples/factual
          "$HERDC" plan examples/factual
          python3 tests/lsp/features.py
