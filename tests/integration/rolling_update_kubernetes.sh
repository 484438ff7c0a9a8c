#!/usr/bin/env bash
# Updates an app on a real Kubernetes node under load. HAProxy connects to its node port, and no request may fail.
set -euo pipefail
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
# shellcheck source=tests/integration/kubernetes/lib.sh
source "$here/kubernetes/lib.sh"
# shellcheck source=tests/integration/rolling_update/lib.sh
source "$here/rolling_update/lib.sh"
require_herdc
require haproxy curl
isolate_with_kubernetes "$@"

start_kubernetes node 10.82.0.5/24
mkdir "$WORK/project"
cd "$WORK/project"
cp "$here/haproxy/herd.lock" .
cat "$here/rolling_update/source.herd" - >cluster.herd <<'END'
kubernetes k8s { context = "test", namespace = "shop", nodes = ["10.82.0.5"] }
END

deploy() {
  "$HERDC" build >"$WORK/out" 2>&1 || fail "$(<"$WORK/out")"
  import_busybox "$(sed -n 's/^ *image: "\?\([^"]*\)"\?$/\1/p' generated/demo/kubernetes/k8s/apps/shop.yaml)"
  on_node generated/demo/kubernetes/launch.sh >"$WORK/out" 2>&1 || fail "$(<"$WORK/out")"
}
client() { on_node curl "$@"; }
has_only_two_tasks() { (($(on_node kubectl get pods --namespace shop --output name | wc -l) == 2)); }

deploy
start proxy on_node haproxy -db -f generated/demo/haproxy/edge.cfg
update_under_load
