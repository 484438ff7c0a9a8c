#!/usr/bin/env bash
# Usage: install.sh DIRECTORY
# Prints the directory of the program herdc. Unless the runner has it, installs the tarball at $HERDC_URL, whose SHA-256
# digest must be $HERDC_SHA256, in DIRECTORY.
set -euo pipefail

if program=$(command -v herdc); then
  dirname "$program"
  exit
fi

directory=$1
: "${HERDC_URL:?set this CI variable to the URL of the tarball of herdc}"
: "${HERDC_SHA256:?set this CI variable to the SHA-256 digest of that tarball}"
mkdir -p "$directory"
curl --silent --show-error --fail --location --output "$directory/herdc.tar.gz" "$HERDC_URL"
sha256sum --check --quiet <<<"$HERDC_SHA256  $directory/herdc.tar.gz" >&2
tar --extract --gzip --file "$directory/herdc.tar.gz" --directory "$directory" --strip-components=1
echo "$directory/bin"
