#!/usr/bin/env bash
# Sends real traffic through HAProxy for each kind of route and each route option, and for the test configurations of
# marathon-lb. A real PostgreSQL is reached through its service port. Arguments select proxies by name.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

require_herdc
require haproxy socat jq curl openssl python3 ip setpriv psql named
isolate "$@"

cp -r "$here/haproxy_routes" "$WORK/project"
cp "$here/haproxy/herd.lock" "$WORK/project/"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
cp -r "$WORK/project/generated/routes" "$WORK/tree"
"$here/machine.sh" --name edge1 --address 10.88.0.1/24 --work "$WORK" -- \
  env PYTHONPATH="$fakes:$here/haproxy" python3 -B "$here/haproxy_routes/machine.py" "$WORK" "$@"
