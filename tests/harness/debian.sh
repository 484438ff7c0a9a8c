#!/usr/bin/env bash
# Usage: tests/harness/debian.sh [RELEASE]
# Creates a tarball of a minimal Debian in the tests' cache, and prints its path. RELEASE is bookworm or trixie, and
# defaults to $HERDC_DEBIAN or else to trixie.
#
# Uses this host's apt mirror. Requires root, because debootstrap creates device nodes and sets file owners.
set -euo pipefail

# shellcheck source=tests/harness/cache.sh
source "$(dirname "${BASH_SOURCE[0]}")/cache.sh"

# The tarball is rebuilt after a week, so that tests use current packages.
keep_days=7
suite=${1:-${HERDC_DEBIAN:-trixie}}
tarball=$cache/$suite-minbase.tar

mirror() {
  local uri own
  own=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
  # shellcheck disable=SC2016  # apt expands these, not the shell
  uri=$(apt-get indextargets --format '$(REPO_URI) $(CODENAME) $(COMPONENT)' 'Created-By: Packages' |
    awk -v suite="$own" '$2 == suite && $3 == "main" { print $1; exit }')
  if [[ -z $uri ]]; then
    printf 'debian.sh: no apt source on this host provides %s main\n' "$own" >&2
    return 2
  fi
  printf '%s\n' "$uri"
}

mkdir -p "$cache"
exec 9>"$cache/.lock"
flock 9
if [[ ! -s $tarball || -n $(find "$tarball" -mtime "+$keep_days") ]]; then
  from=$(mirror)
  work=$(mktemp -d "$cache/debootstrap.XXXXXX")
  trap 'rm -rf --one-file-system "$work"' EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
  if ! debootstrap --variant=minbase "$suite" "$work/root" "$from" >"$cache/debootstrap.log" 2>&1; then
    tail -n 20 "$cache/debootstrap.log" >&2
    exit 2
  fi
  # Remove caches, and files that identify this host.
  rm -rf "$work/root/var/cache/apt/archives"/*.deb "$work/root/var/lib/apt/lists"/* "$work/root/var/log"/*.log
  rm -f "$work/root/etc/resolv.conf" "$work/root/etc/hostname" "$work/root/etc/machine-id"
  tar --numeric-owner --one-file-system -C "$work/root" -cf "$work/new.tar" .
  mv "$work/new.tar" "$tarball"
fi
printf '%s\n' "$tarball"
