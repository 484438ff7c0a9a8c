#!/usr/bin/env bash
# Packs a statically linked herdc with its manual page, its shell completions and the licenses of its libraries. The
# layout is that of /usr/local, below one directory. The same herdc always gives the same archive.
#
#   cmake/tarball.sh HERDC OUTPUT.tar.gz [EMULATOR]
set -euo pipefail

herdc=$1 output=$2 emulator=${3:-env}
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
add doc/herdc/LICENSE <"$(dirname "${BASH_SOURCE[0]}")/../LICENSE"
for package in libantlr4-runtime-dev libarchive-dev libboost-graph-dev libbz2-dev libc6-dev libcli11-dev libfmt-dev \
  liblzma-dev libre2-dev libstdc++6 libtomlplusplus-dev libutf8proc-dev libyaml-cpp-dev libzstd-dev nettle-dev \
  nlohmann-json3-dev uuid-dev zlib1g-dev; do
  add "doc/herdc/third-party/${package%-dev}" <"/usr/share/doc/$package/copyright"
done
# RE2 uses Abseil.
if [[ -e /usr/share/doc/libabsl-dev ]]; then add doc/herdc/third-party/libabsl </usr/share/doc/libabsl-dev/copyright; fi
tar --create --directory "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime=2026-01-01T00:00Z "$name" |
  gzip -n >"$work/archive"
mv "$work/archive" "$output"
