#!/usr/bin/env bash
# Installs missing packages, builds herdc, compiles an example and shows the output.
#
#   examples/run.sh              Compile examples/factual
#   examples/run.sh one-machine  Compile another example
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
example=${1:-factual}

if [[ $example == -h || $example == --help ]]; then
  sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p}' "${BASH_SOURCE[0]}"
  exit 0
fi
cd "$root"
if [[ ! -f examples/$example/cluster.herd ]]; then
  printf 'examples/run.sh: examples/%s/cluster.herd not found; available examples:\n' "$example" >&2
  for other in examples/*/cluster.herd; do printf '  %s\n' "$(basename "$(dirname "$other")")"; done >&2
  exit 2
fi

tests/packages.sh build
tests/build.sh release herdc

herdc=build/release/herdc
examples/build.sh "$herdc" "examples/$example"

# List the generated files with their sizes, then show the beginning of one service script.
for tree in "examples/$example/generated"/*/; do
  printf '\n%s\n' "$tree"
  (cd "$tree" && find . -type f -printf '%P\t%s\n' | LC_ALL=C sort | awk -F '\t' '{ printf "  %-48s %7d bytes\n", $1, $2 }')
done
for script in "examples/$example/generated"/*/core/*.sh; do
  case $script in */lib.sh | *-up.sh) continue ;; esac
  printf '\nThe first lines of %s:\n\n' "$script"
  sed -n '1,40{s/^/  /;p}' "$script"
  break
done
