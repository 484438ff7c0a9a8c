#!/usr/bin/env bash
# The workstation's `ssh`: runs its last argument as root on the host whose address precedes that.
# ~/hosts/ADDRESS has the ID of the host's first process.
set -euo pipefail

pid_file=~/hosts/${*: -2:1}
if [[ ! -e $pid_file || ! -e /proc/$(<"$pid_file") ]]; then
  echo "ssh: connect to host ${*: -2:1} port 22: No route to host" >&2
  exit 255
fi

# As with sshd, the command has a session of its own, so signals for the caller's process group do not reach it.
exec setsid --fork --wait nsenter --target "$(<"$pid_file")" --mount --uts --ipc --net --pid -- \
  env -i HOME=/root LANG=C.UTF-8 PATH=/run/bin:/usr/sbin:/usr/bin:/sbin:/bin sh -c "${*: -1}"
