#!/usr/bin/env bash
# Kills provision.sh after each mutating command, on an unmanaged and on a provisioned host. The init wrapper must see
# either the old or the new configuration, and the next run must complete the change.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require ip setsid
isolate "$@"
# shellcheck source=tests/integration/schedulers/mesos_slave/variants.sh
source "$integration/schedulers/mesos_slave/variants.sh"

variant first ''
variant fewer '/gc_delay/d'
"$harness/virtual_host.sh" --name cow1 --address 10.66.0.11/24 --work "$WORK" -- \
  "$integration/schedulers/mesos_slave/machine.sh" interrupted "$WORK"
