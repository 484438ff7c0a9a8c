#!/usr/bin/env bash
# Packs a statically linked herdc with its manual, its shell completions and the licenses of its libraries. The
# layout is that of /usr/local, below one directory. The same herdc always gives the same archive.
#
#   cmake/tarball.sh HERDC OUTPUT.tar.gz [EMULATOR]
set -euo pipefail

herdc=$1 output=$2 emulator=${3:-env}
here=$(dirname "${BASH_SOURCE[0]}")
name=$(basename "$output" .tar.gz)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
umask 022

add() { install -D -m 0644 /dev/stdin "$work/$name/share/$1"; }

install -D "$herdc" "$work/$name/bin/herdc"
"$emulator" "$herdc" man | add man/man1/herdc.1
"$emulator" "$herdc" completion bash | add bash-completion/completions/herdc
"$emulator" "$herdc" completion zsh | add zsh/site-functions/_herdc
"$emulator" "$herdc" completion fish | add fish/vendor_completions.d/herdc.fish
add doc/herdc/LICENSE <"$here/../LICENSE"
"$here/manual.sh" "$work/$name/share/doc/herdc"
"$here/licenses.sh" "$work/$name/share/doc/herdc"
tar --create --directory "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime=2026-01-01T00:00Z "$name" |
  gzip -n >"$work/archive"
mv "$work/archive" "$output"
