#!/usr/bin/env bash
# Configures and builds one CMake preset:  tests/build.sh PRESET [TARGET]
# Exits with status 2 if a step fails.
set -euo pipefail

preset=$1
target=${2:-all}
cd "$(dirname "${BASH_SOURCE[0]}")/.."
directory=build/$preset

# Only the first run configures. After that, ninja reruns CMake when a CMake file has changed.
if [[ ! -f $directory/build.ninja ]]; then
  printf 'configuring %s\n' "$directory"
  if ! log=$(cmake --preset "$preset" 2>&1); then
    printf '%s\nfailed: cmake --preset %s\n' "$log" "$preset" >&2
    exit 2
  fi
fi

# ninja updates one status line on a terminal and prints one line per step into a pipe. `-k 0` reports every error.
printf 'building %s (%s)\n' "$directory" "$target"
cmake --build "$directory" --target "$target" --parallel "$(nproc)" -- -k 0 || exit 2
