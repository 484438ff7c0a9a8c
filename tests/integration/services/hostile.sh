#!/usr/bin/env bash
# Passes the hostile strings in hostile.tsv through the compiler, the generated script and the real Docker client to a
# fake engine. Each must either arrive byte for byte or be rejected with a diagnostic, and none may run a command.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" python3 ip
isolate "$@"

hostile() { "$harness/python/hostile_strings.py" "$1" "$harness/strings/hostile.tsv" "$WORK"; }

hostile write
export HERDC
cp "$root/examples/factual/herd.lock" "$WORK/same/"
cp "$root/examples/factual/herd.lock" "$WORK/plain/"
for project in "$WORK/refused"/*/; do cp "$root/examples/factual/herd.lock" "$project"; done

"$HERDC" build "$WORK/plain/cluster.herd" >"$WORK/build.out" 2>&1 || fail "plain: $(cat "$WORK/build.out")"
status=0
hostile refused || status=1

"$HERDC" build "$WORK/same/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
mkdir "$WORK/machine"
cp -r "$WORK/same/generated" "$WORK/machine/"
script=$WORK/machine/generated/hostile/core/web.sh
"$harness/virtual_host.sh" --name box1 --address 10.66.0.1/24 --work "$WORK/machine" -- \
  "$integration/services/record.sh" "$WORK/machine" "mkdir -p /disk; mount -t tmpfs disk /disk; $script" "$script" \
  "ls -d /tmp/pwned 2>/dev/null"
hostile same || status=1
exit "$status"
