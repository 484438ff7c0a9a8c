#!/usr/bin/env bash
# Copies the manual, and the files that it links to, into a package's share/doc/herdc. They keep the paths that they
# have in the repository, so that their links work. `herdc explain` looks for docs/ in that directory.
#
#   cmake/manual.sh DIRECTORY
set -euo pipefail

directory=$1
mkdir -p "$directory"
tar --create --file - --directory "$(dirname "${BASH_SOURCE[0]}")/.." --exclude generated --exclude '.*' \
  docs examples/factual stdlib/README.md CONTRIBUTING.md SECURITY.md |
  tar --extract --file - --directory "$directory" --no-same-owner
chmod -R u=rwX,go=rX "$directory"
