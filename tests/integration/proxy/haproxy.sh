#!/usr/bin/env bash
# A real HAProxy accepts every generated configuration without warnings. One configuration is then run on a virtual
# host, with the image's start and refresh scripts, in front of fake masters, Marathons and tasks. The state of the
# running process is compared with the source.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require haproxy socat jq curl openssl pytest ip setpriv
isolate "$@"

mkdir "$WORK/project"
cp "$integration/proxy/haproxy/cluster.herd" "$integration/proxy/rig/herd.lock" "$WORK/project/"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
cp -r "$WORK/project/generated/edge-test" "$WORK/tree"

# Collect the configurations of the examples, the golden cases and this test.
build_projects "$WORK" "$root"/examples/*/
mkdir "$WORK/all"
number=0
while IFS= read -r file; do
  number=$((number + 1))
  mkdir "$WORK/all/$number"
  cp "${file%.cfg}".* "$WORK/all/$number/"
done < <(find "$WORK/$root/examples" "$root/tests/golden" "$WORK/tree" -regex '.*/haproxy/[^/]*\.cfg' | sort)
((number > 1)) || fail "no configuration was found"

"$harness/virtual_host.sh" --name edge1 --address 10.88.0.1/24 --work "$WORK" -- \
  "$integration/proxy/haproxy/machine.sh" "$WORK" "$@"
