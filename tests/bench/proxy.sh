#!/usr/bin/env bash
# Runs proxy_speed.py on a virtual host.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../integration/lib.sh"

require_herdc
require haproxy socat jq curl wrk
isolate "$@"
"$root/tests/integration/machine.sh" --name edge1 --address 10.88.0.1/24 --work "$WORK" -- \
  env PYTHONPATH="$fakes:$root/tests/integration/haproxy" \
  python3 -B "$root/tests/bench/proxy_speed.py" "$WORK" "$HERDC" "$@"
