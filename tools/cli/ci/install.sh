#!/usr/bin/env bash
# Usage: install.sh DIRECTORY
# Prints the directory of the program herdc. Unless the runner has it, installs it in DIRECTORY.
set -euo pipefail

# The tarball of the version that has generated this project's files, and its SHA-256 digest.
url=''
sha256=''

if program=$(command -v herdc); then
  dirname "$program"
  exit
fi

directory=$1
: "${url:?set it in this file to the URL of the tarball of herdc}"
: "${sha256:?set it in this file to the digest of that tarball}"
mkdir -p "$directory"
curl --silent --show-error --fail --location --output "$directory/herdc.tar.gz" "$url"
sha256sum --check --quiet <<<"$sha256  $directory/herdc.tar.gz" >&2
tar --extract --gzip --file "$directory/herdc.tar.gz" --directory "$directory" --strip-components=1
echo "$directory/bin"
