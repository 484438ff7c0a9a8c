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
# This preset builds in half the time of `release`, and tests/run.sh uses it too.
tests/build.sh quick herdc

examples/build.sh build/quick/herdc "examples/$example" --quiet
examples/show.sh "$root/build/quick" "examples/$example"
