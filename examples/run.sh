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

# shellcheck disable=SC2016 # the backquotes are printed
declare -A contents=(
  [ansible]='a playbook, for those who do not use `herdc deploy`'
  [chronos]='jobs for Chronos' [kubernetes]='manifests for Kubernetes'
  [marathon]='apps for Marathon' [nomad]='jobs for Nomad'
  [core]='a `docker run` script for each service'
  [dhcp]='the configuration of Kea' [dns]='zones for BIND' [haproxy]='the configuration of HAProxy'
  [images]='a Dockerfile for each image'
  [machines]='scripts that prepare a host' [pxe]='network boot and installation'
  [runtime]='the Bash library that the scripts use'
  [slaves]='the configuration of the agents'
)
trees=("examples/$example/generated"/*/)
printf '\nherdc compiled examples/%s/cluster.herd into %s\n\n' "$example" "${trees[0]}"
for directory in "${trees[0]}"*/; do
  name=$(basename "$directory")
  printf '  %-12s %4d files  %s\n' "$name/" "$(find "$directory" -type f | wc -l)" "${contents[$name]-}"
done
read -r flags < <(sed -n '1s/^# herdc //p' "examples/$example/cluster.herd") || true
cat <<END

Try next:

  export PATH=$root/build/quick:\$PATH
  herdc graph ${flags:+$flags }examples/$example   # what runs where
  herdc init shop && cd shop && herdc deploy   # your own web app, database and proxy

The tutorial is docs/tutorial/first-service.md.
END
