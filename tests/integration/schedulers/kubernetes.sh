#!/usr/bin/env bash
# Passes the manifests of all examples and golden cases to a real API server, in a strict dry run with warnings as
# errors. All namespaces except `privileged` enforce the Pod Security Standard `restricted`.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/rigs/kubernetes.sh
source "$harness/rigs/kubernetes.sh"

require_herdc
isolate_with_kubernetes "$@"

cd "$root"
mapfile -t projects \
  < <(grep -l '^ *kubernetes [a-z]' examples/*/*.herd tests/golden/*/*/cluster.herd | xargs dirname | sort -u)
build_projects "$WORK/output" "${projects[@]}"
start_kubernetes api 10.81.0.5/24

dry_run() { on_node kubectl apply --server-side --dry-run=server --validate=strict --warnings-as-errors "$@"; }

count=0
while read -r directory; do
  namespace=$(on_node kubectl apply --server-side --filename "$directory/namespace.yaml" --output name)
  if [[ $namespace != namespace/privileged ]]; then
    on_node kubectl label --overwrite "$namespace" pod-security.kubernetes.io/{enforce,warn}=restricted >/dev/null
  fi
  dry_run --kustomize "$directory" >"$WORK/objects" || fail "${directory#"$WORK/output/"} was rejected"
  [[ $(wc -l <"$WORK/objects") == $(grep -rh '^kind: ' "$directory" | grep -vc Kustomization) ]] ||
    fail "the kustomization of $directory omits objects"
  log "${directory#"$WORK/output/"}: $(wc -l <"$WORK/objects") objects"
  count=$((count + 1))
done < <(find "$WORK/output" -name kustomization.yaml -printf '%h\n' | sort)
((count >= 3)) || fail "only $count directories were found"

log "the dry run detects an unknown field and a pod that may run as root"
manifest=$WORK/output/examples/kubernetes/shop/kubernetes/k8s/apps/web.yaml
for edit in 's/minReadySeconds/minReady/' '/runAsNonRoot/d'; do
  if sed "$edit" "$manifest" | dry_run --filename - >"$WORK/rejected" 2>&1; then fail "$edit was accepted"; fi
  grep -q 'minReady\|runAsNonRoot' "$WORK/rejected" || fail "$(cat "$WORK/rejected")"
done
log passed
