#!/usr/bin/env bash
# herdc's own sources compile for aarch64-macos, with the headers of macOS that zig ships. Nothing is linked.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
require jq
zig=$("$harness/conda.sh" zig)/zig

WORK=$(mktemp -d)
trap 'rm -rf "$WORK"' EXIT
export ZIG_GLOBAL_CACHE_DIR=$WORK/cache ZIG_LOCAL_CACHE_DIR=$WORK/cache

# Only the headers of the libraries are visible, so that those of Linux cannot be used.
mkdir "$WORK/include"
for name in CLI archive.h archive_entry.h boost fmt mimalloc.h nettle nlohmann re2 absl toml++ utf8proc.h \
  yaml-cpp zconf.h zlib.h zstd.h zstd_errors.h; do
  ln -s "/usr/include/$name" "$WORK/include/"
done

jq --raw-output '.[] | select(.command | test(" -o (compiler|tools)/"))
  | select(.file | test("cmake_pch|/embedded/") | not)
  | [.file, (.command | match("(-[ID]|-isystem )[^ ]+"; "g").string | select(. != "-isystem /usr/include"))]
  | join(" ")' \
  "${HERDC%/*}/compile_commands.json" >"$WORK/units"

# A unity build includes the sources from other files. static_libraries.cpp is only for the static build on Linux.
cut -d ' ' -f 1 "$WORK/units" | tee "$WORK/compiled" | xargs cat | grep '^#include' >"$WORK/included"
while read -r file; do
  grep -qF "$file" "$WORK/compiled" "$WORK/included" || fail "$file would not be compiled"
done < <(cd "$root" && find compiler tools -name '*.cpp' ! -name static_libraries.cpp)

cd "$WORK" # zig writes the objects here
# Debian 12's Boost would use std::unary_function, which libc++ has removed.
xargs -L 1 -P "$(nproc)" "$zig" c++ -target aarch64-macos -std=c++20 -O0 -g0 -fno-sanitize=all -w \
  -DBOOST_NO_CXX98_FUNCTION_BASE -isystem "$WORK/include" -c <"$WORK/units"
