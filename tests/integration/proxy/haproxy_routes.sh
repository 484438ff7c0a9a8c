#!/usr/bin/env bash
# Sends real traffic through HAProxy for each kind of route and each route option, and for the test configurations of
# marathon-lb. A real PostgreSQL is reached through its service port. `-k NAME` selects proxies.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require haproxy socat jq curl openssl pytest ip setpriv psql named
isolate "$@"

cp -r "$integration/proxy/haproxy_routes" "$WORK/project"
cp "$integration/proxy/rig/herd.lock" "$WORK/project/"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
cp -r "$WORK/project/generated/routes" "$WORK/tree"
sed -i '/because "test_bypasses.py/d' "$WORK/project/cluster.herd"
"$HERDC" check "$WORK/project/cluster.herd" >"$WORK/check.out" 2>&1 && fail "the bypasses are no errors"
"$harness/virtual_host.sh" --name edge1 --address 10.88.0.1/24 --work "$WORK" -- \
  env WORK="$WORK" python3 -B -m pytest "$integration/proxy/haproxy_routes" "$@"
