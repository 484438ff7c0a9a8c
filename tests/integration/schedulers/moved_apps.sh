#!/usr/bin/env bash
# A launcher that is run manually refuses an app whose data is in another namespace, or on another scheduler. The API
# server is real, but runs no pods, so each launch that submits something ends with a timeout.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/rigs/kubernetes.sh
source "$harness/rigs/kubernetes.sh"

require_herdc
isolate_with_kubernetes "$@"
start_kubernetes api 10.81.0.5/24
mkdir "$WORK/project"
cd "$WORK/project"
cp "$root/examples/factual/herd.lock" .

# declare_app SCHEDULER NAMESPACE [VOLUME_FIELD]: NAMESPACE is that of the scheduler `k8s`.
declare_app() {
  sed "s/namespace = \"lab\"/namespace = \"$2\"/" \
    "$integration/schedulers/kubernetes/cluster.herd" - >cluster.herd <<END
kubernetes spare { context = "test", namespace = "spare" }
volume rows { size = 1GiB${3:+, $3} }
app db from small { on = $1, cmd = "exec sleep 3600", mounts { "/data" = rows } }
END
  expect 0 "$HERDC" build
}

# launch STATUS [OPTION…]
launch() { expect "$1" on_node generated/demo/kubernetes/launch.sh --wait 0 "${@:2}"; }

assert_namespaces() {
  assert_equal "the namespaces of the app" "$1" \
    "$(on_node kubectl get statefulsets --all-namespaces --output 'jsonpath={.items[*].metadata.namespace}')"
}

declare_app k8s one
launch 3

log "another namespace"
declare_app k8s two
launch 1
assert_output 'without its data in volume rows, which remains in the namespace one'
assert_namespaces one
declare_app k8s two 'previous { at = ["k8s:db/rows"], data = "leave" }'
launch 0 --dry-run

log "another scheduler"
declare_app spare one
launch 1
assert_output 'without its data in volume rows, which remains on k8s' --allow-data-change=rows
launch 3 --allow-data-change=rows
assert_namespaces 'one spare'
launch 0 --dry-run
