#!/usr/bin/env bash
# Runs proxy_speed.py on a virtual host.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../harness/sandbox.sh"

require_herdc
require haproxy socat jq curl wrk
isolate "$@"
"$harness/virtual_host.sh" --name edge1 --address 10.88.0.1/24 --work "$WORK" -- \
  env PYTHONPATH="$fakes:$integration/proxy/rig" \
  python3 -B "$root/tests/bench/proxy_speed.py" "$WORK" "$HERDC" "$@"
