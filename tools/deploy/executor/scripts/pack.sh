# shellcheck shell=bash
# pack.sh DIRECTORY FILE: writes the contents of a directory as a compressed archive, which appears only when complete.
set -euo pipefail
directory=$1 file=$2
tar -cf - -C "$directory" . | gzip -1 >"$file.new"
mv "$file.new" "$file"
