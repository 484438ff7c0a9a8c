#!/usr/bin/env bash
# Compares the probe of a host with ten services with one `docker inspect` per service. Fails if it takes more than
# three times as long. Requires root; $HERDC is the compiler.
set -euo pipefail
self=$(realpath "${BASH_SOURCE[0]}")
(($# > 0)) || exec "${self%/*}/../integration/services/ownership.sh" "$self"
# shellcheck source=tests/integration/services/ownership/caller.sh
source "${self%/*}/../integration/services/ownership/caller.sh"

services=(db web{1..9}) commands=('setup:box=machines/box/prepare.sh --dry-run')
compile production "/^job dump/,\$c $(printf 'service web%d from sleeper { ports { http = 808%d } }\\n' {1..9}{,})"
# `herdc deploy` records the ID of each image.
sed -i "/^service=/a recorded_id=$("$docker" inspect --format '{{.Id}}' tiny)" "$sent"/tree/core/*.sh
(cd "$sent/tree" && sha256sum core/*.sh >SHA256SUMS)
deploy "${services[@]}"
for name in "${services[@]}"; do commands+=("service:$name=core/$name.sh --dry-run"); done

inspect_each() { for name in "${services[@]}"; do "$docker" inspect "$name" >/dev/null; done; }

measure() { # FILE COMMAND…
  local start=${EPOCHREALTIME/./}
  "${@:2}"
  echo $(((${EPOCHREALTIME/./} - start) / 1000)) >>"$1"
}

for _ in {1..9}; do
  measure /tmp/inspect inspect_each
  measure /tmp/probe call 0 probe "$holder" '' "$release" "${commands[@]}"
done
for name in "${services[@]}"; do reported ".resource == \"$name\" and .action == \"keep\""; done
inspect=$(sort -n /tmp/inspect | sed -n 5p) probe=$(sort -n /tmp/probe | sed -n 5p)
echo "medians of 9 runs: probe $probe ms, docker inspect $inspect ms ($((100 * probe / inspect))%)"
((probe <= 3 * inspect)) || fail "the probe takes more than three times as long"
