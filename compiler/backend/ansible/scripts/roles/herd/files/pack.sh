# shellcheck shell=bash
# Writes machines/deploy.sh and the runtime as one script, and prints its path. A host without Python can only receive
# a file through Ansible's `script` module, which copies a single one.
#
#   bash pack.sh GENERATED_DIRECTORY TEMPORARY_DIRECTORY
set -euo pipefail
tree=$1
script=$(mktemp "$2/deploy.XXXXXX")

{
  cat -- "${0%/*}/unpack.sh"
  echo "unpack_and_run \"\$@\" <<'END_OF_ARCHIVE'"
  tar -czf - -C "$tree" machines/deploy.sh runtime | base64
  echo END_OF_ARCHIVE
} >"$script"
printf '%s\n' "$script"
