#!/usr/bin/env bash
# Copies the licenses of herdc's libraries from this machine's Debian packages into DIRECTORY/third-party. The shared
# libraries are included, because the inline functions of their headers are compiled into herdc too.
#
#   cmake/licenses.sh DIRECTORY
set -euo pipefail

directory=$1/third-party
libraries=$("$(dirname "${BASH_SOURCE[0]}")/../tests/packages.sh" --list build | grep -e '-dev$')
# libboost-graph-dev only depends on the package that has the headers, and its copyright file is not Boost's.
boost=$(dpkg-query --search /usr/include/boost/graph/adjacency_list.hpp)
mapfile -t packages <<<"${libraries/libboost-graph-dev/${boost%%:*}}"
packages+=(libc6-dev libstdc++6) # the latter has the copyright file of all of GCC's libraries
# Newer versions of RE2 use Abseil.
if [[ -e /usr/share/doc/libabsl-dev ]]; then packages+=(libabsl-dev); fi

umask 022
mkdir -p "$directory"
for package in "${packages[@]}"; do
  install -m 0644 "/usr/share/doc/$package/copyright" "$directory/${package%-dev}"
done
cp --recursive --dereference /usr/share/common-licenses "$directory/"
{
  cat <<'END'
herdc is built with the libraries below. Each file in this directory has the copyright and the license of one of them.
Where it refers to /usr/share/common-licenses, see common-licenses/ in this directory.

These are their source packages, which `apt-get source PACKAGE=VERSION` downloads:

END
  # shellcheck disable=SC2016 # these are fields of dpkg-query
  dpkg-query --show --showformat='${source:Package}=${source:Version}\n' "${packages[@]}" | LC_ALL=C sort --unique
} >"$directory/README"
