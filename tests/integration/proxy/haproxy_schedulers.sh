#!/usr/bin/env bash
# Runs a real HAProxy, with the image's scripts, in front of a fake Nomad with mutual TLS, fake tasks and fake
# Kubernetes nodes. The fakes fail on demand; the conformance scenarios use the real schedulers.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require haproxy socat jq curl openssl pytest ip setpriv
isolate "$@"

mkdir "$WORK/project"
cp "$integration/proxy/rig/herd.lock" "$WORK/project/"
build() { # NAME SED-SCRIPT
  sed "$2" "$integration/proxy/haproxy_schedulers/cluster.herd" >"$WORK/project/cluster.herd"
  "$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
  cp -r "$WORK/project/generated/schedulers" "$WORK/$1"
}
weights() {
  printf 's/to = shop.ports.http/targets = [{ &, on = nomad, weight = %s }, { &, on = k8s, weight = %s }]/' "$@"
}
build tree 's/\[nomad, k8s\]/nomad/'
build kubernetes 's/\[nomad, k8s\]/k8s/'
build both ''
build weighted "$(weights 3 1)"
build only-nomad "$(weights 1 0)"
build only-kubernetes "$(weights 0 1)"

definition() { sed -n '/^definition()/,/^}/p' "$WORK/$1/core/edge.sh"; }
diff <(definition tree) <(definition kubernetes) || fail "a move would replace the proxy's container"

"$harness/virtual_host.sh" --name edge1 --address 10.88.0.1/24 --work "$WORK" -- \
  env WORK="$WORK" python3 -B -m pytest --exitfirst "$integration/proxy/haproxy_schedulers" "$@"
