#!/usr/bin/env bash
# Checks that with the settings in cmake/ccache.cmake, an edit never leaves a stale precompiled header or object file.
set -euo pipefail
command -v ccache >/dev/null || { echo "SKIP: ccache is not installed" && exit 77; }
settings=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)/cmake/ccache.cmake
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export CCACHE_DIR=$work/cache

cat >CMakeLists.txt <<LISTS
cmake_minimum_required(VERSION 3.25)
project(small CXX)
include("$settings")
add_executable(small main.cpp)
target_precompile_headers(small PRIVATE number.h)
LISTS
printf '#include "number.h"\nint main() { return number(); }\n' >main.cpp
cmake -G Ninja -B build >/dev/null

builds() { # COMMENT NUMBER
  local code=0
  printf '#pragma once\n// %s\ninline int number() { return %s; }\n' "$@" >number.h
  cmake --build build --target clean # as in a fresh clone
  sleep 1.1                          # ccache ignores files that were modified in the current second
  cmake --build build --target CMakeFiles/small.dir/cmake_pch.hxx.gch
  sleep 1.1
  cmake --build build
  build/small || code=$?
  ((code == $2)) || { echo "FAIL: the program returns $code, but its header has $2" && exit 1; }
}

builds "a comment" 1
echo 'int more;' >>main.cpp
builds "another comment" 1
builds "another comment" 2
