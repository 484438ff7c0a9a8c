#!/usr/bin/env bash
# Usage: run.sh NAME|PATH
# Runs the test cases/NAME.sh, or the one in PATH, on light hosts. See tests/README.md for how to write one.
set -euo pipefail
light=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=tests/integration/lib.sh
source "$light/../integration/lib.sh"

case_file=$light/cases/$1.sh
if [[ $1 == */* ]]; then
  case_file=$1
fi
require_herdc
require "$docker" dockerd busybox curl git ip iptables jq
isolate "$@"

scenarios=$root/tests/scenarios
source=$WORK/cluster
tree=$source/generated/e2e
disks=$WORK/disks
# shellcheck source=tests/integration/engine/lib.sh
source "$here/engine/lib.sh"
# shellcheck source=tests/scenarios/fixtures.sh
source "$scenarios/fixtures.sh"
# shellcheck source=tests/scenarios/machines.sh
source "$scenarios/machines.sh"
# shellcheck source=tests/scenarios/lib.sh
source "$scenarios/lib.sh"
# shellcheck source=tests/scenarios/deploy/lib.sh
source "$scenarios/deploy/lib.sh"
# shellcheck source=tests/light/lib.sh
source "$light/lib.sh"

# The first process of a PID namespace would ignore the signal of `abort`.
(
  scenario_pid=$BASHPID
  # shellcheck source=/dev/null
  source "$case_file"
) &
wait $!
log passed
