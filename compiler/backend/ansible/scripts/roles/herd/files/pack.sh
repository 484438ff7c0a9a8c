# shellcheck shell=bash
# Writes machines/deploy.sh and the runtime as one script, and prints its path. A host without Python can only receive
# a file through Ansible's `script` module, which copies a single one.
#
#   bash pack.sh GENERATED_DIRECTORY TEMPORARY_DIRECTORY
set -euo pipefail
tree=$1
script=$(mktemp "$2/deploy.XXXXXX")

# unpack_and_run ARG...: runs machines/deploy.sh from the archive on the standard input, in a private directory in
# memory, which is removed afterwards.
unpack_and_run() {
  work=$(mktemp -d /run/herd-ansible.XXXXXX)
  trap 'rm -rf -- "$work"' EXIT
  mkdir -- "$work/tree"
  base64 --decode | tar -xzm --no-same-owner -C "$work/tree"
  bash "$work/tree/machines/deploy.sh" "$@" </dev/null
}

{
  echo 'set -euo pipefail'
  declare -f unpack_and_run
  echo "unpack_and_run \"\$@\" <<'END_OF_ARCHIVE'"
  tar -czf - -C "$tree" machines/deploy.sh runtime | base64
  echo END_OF_ARCHIVE
} >"$script"
printf '%s\n' "$script"
