#!/usr/bin/env bash
# Runs kubernetes/launch.sh against a real Kubernetes node: hostile strings inside a container, node ports, idempotence,
# secrets, failed updates and rollbacks, jobs, persistent volumes and pruning.
# shellcheck disable=SC2016 # each `$` in single quotes is literal
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/rigs/kubernetes.sh
source "$harness/rigs/kubernetes.sh"

require_herdc
require curl skopeo docker-registry
isolate_with_kubernetes "$@"
start_kubernetes node 10.81.0.5/24

mkdir "$WORK/project" "$WORK/secrets"
cd "$WORK/project"
cp "$root/examples/factual/herd.lock" .
export HERD_SECRETS=$WORK/secrets

kube() { on_node kubectl --namespace lab "$@"; }

# Builds the cluster with the declarations from stdin.
declare_only() {
  cat "$integration/schedulers/kubernetes/cluster.herd" - >cluster.herd
  build
}

build() {
  output=$("$HERDC" build 2>&1) || fail "$output"
  { grep -rhoP 'image: \K.*' generated/demo/kubernetes/k8s || true; } | sort -u |
    while read -r image; do import_busybox "$image"; done
}

# edit OLD NEW: replaces a string in the source, and builds it.
edit() {
  local text
  text=$(<cluster.herd)
  [[ $text == *"$1"* ]] || fail "the source does not contain $1"
  printf '%s\n' "${text/"$1"/"$2"}" >cluster.herd
  build
}

# launch STATUS [ARGUMENT…]: runs the launcher, checks its exit status and sets $output.
launch() {
  local code=0
  output=$(on_node generated/demo/kubernetes/launch.sh --wait 300 --monitor 0 "${@:2}" 2>&1) || code=$?
  ((code == $1)) || fail "launch.sh ${*:2} exited with status $code instead of $1: $output"
}

# inside APP COMMAND…: runs a command in the newest pod of an app.
inside() {
  kube exec "$(kube get pods --selector "app.kubernetes.io/instance=$1" --sort-by .metadata.creationTimestamp \
    --output name | tail -n 1)" -- "${@:2}"
}

# shellcheck source=tests/integration/schedulers/kubernetes/strings.sh
source "$integration/schedulers/kubernetes/strings.sh"
# shellcheck source=tests/integration/schedulers/kubernetes/updates.sh
source "$integration/schedulers/kubernetes/updates.sh"
# shellcheck source=tests/integration/schedulers/kubernetes/jobs.sh
source "$integration/schedulers/kubernetes/jobs.sh"
# shellcheck source=tests/integration/schedulers/kubernetes/pruning.sh
source "$integration/schedulers/kubernetes/pruning.sh"
# shellcheck source=tests/integration/schedulers/kubernetes/login.sh
source "$integration/schedulers/kubernetes/login.sh"
log passed
