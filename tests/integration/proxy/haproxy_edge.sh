#!/usr/bin/env bash
# Tests the options of a whole proxy and its certificates with real traffic. HAProxy runs on a virtual host with the
# image's scripts, and lego orders certificates from pebble, the test server of Let's Encrypt.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require haproxy lego pebble pebble-challtestsrv socat jq curl openssl pytest ip setpriv
isolate "$@"

mkdir "$WORK/project"
cp "$integration/proxy/haproxy_edge/cluster.herd" "$integration/proxy/rig/herd.lock" "$WORK/project/"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
cp -r "$WORK/project/generated/edge-test" "$WORK/tree"

"$harness/virtual_host.sh" --name edge1 --address 10.88.0.1/24 --work "$WORK" -- \
  env WORK="$WORK" python3 -B -m pytest --exitfirst "$integration/proxy/haproxy_edge" "$@"
