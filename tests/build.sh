#!/usr/bin/env bash
# Configures and builds one CMake preset. Exits with status 2 if a step fails.
#
#   tests/build.sh PRESET [TARGET…]     Build these targets, or all
#   tests/build.sh --configure PRESET   Only bring the build files and the list of tests up to date
set -euo pipefail

cd "$(dirname "${BASH_SOURCE[0]}")/.."
configure_only=false
if [[ $1 == --configure ]]; then
  configure_only=true
  shift
fi
preset=$1
targets=("${@:2}")
directory=build/$preset

# Prints the output of a command only if it fails.
quietly() {
  local log
  if ! log=$("$@" 2>&1); then
    printf '%s\nfailed: %s\n' "$log" "$*" >&2
    exit 2
  fi
}

# Only the first run configures. After that, ninja reruns CMake when a CMake file has changed.
if [[ ! -f $directory/build.ninja ]]; then
  printf 'configuring %s\n' "$directory"
  quietly cmake --preset "$preset"
fi
if $configure_only; then
  quietly cmake --build "$directory" --target build.ninja
  exit
fi

# ninja updates one status line on a terminal and prints one line per step into a pipe. `-k 0` reports every error.
printf 'building %s\n' "$directory"
cmake --build "$directory" --target "${targets[@]:-all}" --parallel "$(nproc)" -- -k 0 || exit 2
