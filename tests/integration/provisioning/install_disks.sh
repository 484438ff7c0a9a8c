#!/usr/bin/env bash
# Runs the generated install.sh on disk images of every kind. See install_disks.py.
# A disk that it refuses must stay unchanged, byte for byte.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require losetup partx sfdisk mkfs.ext4 mkfs.fat debugfs busybox
[[ -e /dev/loop-control ]] || skip "the kernel has no loop devices"
isolate "$@"
/usr/bin/python3 -B "$integration/provisioning/install_disks.py" "$@"
