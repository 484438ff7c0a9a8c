# shellcheck shell=bash
# The first part of the script that pack.sh writes.
set -euo pipefail

# unpack_and_run ARG...: runs machines/deploy.sh from the archive on the standard input, in a private directory in
# memory, which is removed afterwards.
unpack_and_run() {
  work=$(mktemp -d /run/herd-ansible.XXXXXX)
  trap 'rm -rf -- "$work"' EXIT
  mkdir -- "$work/tree"
  base64 --decode | tar -xzm --no-same-owner -C "$work/tree"
  bash "$work/tree/machines/deploy.sh" "$@" </dev/null
}
