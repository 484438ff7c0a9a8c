#!/usr/bin/env bash
# Kills a replacement after each docker call in turn. Running the new script again must leave one running container with
# the new definition, and running the old script one with the old definition.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" python3 ip setsid
isolate "$@"

for version in old new; do
  mkdir "$WORK/$version"
  cp "$root/examples/factual/cluster.herd" "$root/examples/factual/herd.lock" "$WORK/$version/"
done
# The variable with the heap size follows the limit. A higher limit alone would be applied in place.
sed -i 's/^  memory = 2GiB/  memory = 3GiB/' "$WORK/new/cluster.herd"
if cmp -s "$WORK/old/cluster.herd" "$WORK/new/cluster.herd"; then fail "the example has no memory of 2GiB to change"; fi
for version in old new; do
  "$HERDC" build "$WORK/$version/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
done
"$harness/virtual_host.sh" --name ops110 --address 10.0.0.110/24 --work "$WORK" -- \
  "$integration/services/interrupted/machine.sh" "$WORK"
