#!/usr/bin/env bash
# Usage: run.sh NAME|PATH [SECTION…]
# Runs the test cases/NAME.sh, or the one in PATH, on light hosts. See tests/README.md for how to write one.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../harness/sandbox.sh"

case_file=$light/cases/$1.sh
if [[ $1 == */* ]]; then
  case_file=$1
fi
selected_sections=("${@:2}")
require_herdc
require "$docker" dockerd busybox curl git ip iptables jq
isolate "$@"

source=$WORK/cluster
tree=$source/generated/e2e
disks=$WORK/disks
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"
# shellcheck source=tests/harness/images.sh
source "$harness/images.sh"
# shellcheck source=tests/harness/hosts.sh
source "$harness/hosts.sh"
# shellcheck source=tests/harness/scenario.sh
source "$harness/scenario.sh"
# shellcheck source=tests/harness/deploy.sh
source "$harness/deploy.sh"
# shellcheck source=tests/harness/light_hosts.sh
source "$harness/light_hosts.sh"

# The first process of a PID namespace would ignore the signal of `abort`.
(
  scenario_pid=$BASHPID
  # shellcheck source=/dev/null
  source "$case_file"
) &
wait $!
log passed
