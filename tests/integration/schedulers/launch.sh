#!/usr/bin/env bash
# Runs the generated marathon/launch.sh against a fake Marathon, and checks its requests, output and exit status. The
# cases are in launch/, and each has its own fake on loopback.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require curl jq pytest
work_directory
export HERDC
/usr/bin/python3 -B -m pytest --numprocesses=4 --basetemp="$WORK/cases" "$integration/schedulers/launch" "$@"
