#!/usr/bin/env bash
# Runs the generated machines/ops/prepare.sh on a virtual host. Host names must resolve afterwards, a second run and
# --dry-run must change nothing, and a damaged /etc/hosts must be left alone.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require "$docker" dockerd ip jq python3 systemd-analyze
isolate "$@"

cp -r "$root/examples/factual" "$WORK/project"
rm -rf "$WORK/project/generated"
"$HERDC" build "$WORK/project/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
"$harness/virtual_host.sh" --name ops110 --address 10.0.0.110/24 --work "$WORK" -- \
  "$integration/hosts/prepare/machine.sh" "$WORK/project/generated/factual-mesosphere/machines/ops/prepare.sh"

# On agents, the declared directories are created. Without a declared address, the address check is skipped.
cp -r "$root/tests/golden/mesos/clusterd" "$WORK/slaves"
sed -i '/^  address  /d' "$WORK/slaves/cluster.herd"
"$HERDC" build "$WORK/slaves/cluster.herd" >"$WORK/build.out" 2>&1 || fail "$(cat "$WORK/build.out")"
# shellcheck disable=SC2016 # expanded by the inner shell
"$harness/virtual_host.sh" --name cow1 --address 10.9.9.9/24 --work "$WORK" -- bash -euc '
  prepare() { "$1" "${@:2}" || [[ $? == 3 ]]; }
  [[ $(prepare "$1" --dry-run) == *"add: the directory /disk/two words"* && ! -e /disk/one ]]
  prepare "$1"
  [[ -d /disk/one && -d "/disk/two words" ]]
  [[ $(prepare "$1") != *directory* ]]
' slave "$WORK/slaves/generated/farm/machines/cattle/prepare.sh" || fail "prepare.sh on an agent"
