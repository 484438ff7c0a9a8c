#!/usr/bin/env bash
# Cross-compiles the static herdc for arm64, and compiles the examples with it under QEMU. The output must be the same
# as that of the native herdc.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
require_herdc
require aarch64-linux-gnu-g++ qemu-aarch64-static
work_directory

"$root/cmake/arm64.sh" >"$WORK/build.log" 2>&1 || fail "$(tail -n 30 "$WORK/build.log")"
tar -C "$WORK" --strip-components=1 -xzf "$root"/build/arm64/herdc-*-linux-aarch64.tar.gz
[[ $(file -b "$WORK/bin/herdc") == *'ARM aarch64'*'statically linked'* ]] ||
  fail "herdc is not a static program for arm64"
printf '#!/bin/sh\nexec qemu-aarch64-static %q "$@"\n' "$WORK/bin/herdc" | install /dev/stdin "$WORK/emulated"
cd "$root"
build_projects "$WORK/amd64" examples/*/
HERDC=$WORK/emulated build_projects "$WORK/arm64" examples/*/
diff -r "$WORK/amd64" "$WORK/arm64" || fail "the output differs between the architectures"
log "$(find "$WORK/arm64" -type f | wc -l) files are identical"
