#!/bin/bash
# Copies restic and the scripts of `std.backup.dump` to /tools, from where the image of a database runs them. That image
# can be based on any distribution, so each program gets its own libraries and dynamic loader.
set -euo pipefail

mkdir -p /tools/{bin,dump,lib,libexec}
for name in restic ssh flock; do
  program=$(type -P "$name")
  mapfile -t libraries < <(ldd "$program" | grep -oE '/[^ ]+')
  loader=$(printf '%s\n' "${libraries[@]##*/}" | grep '^ld-')
  # `install` replaces a file instead of overwriting it, so a job that is running is not disturbed.
  install "${libraries[@]}" /tools/lib/
  install "$program" /tools/libexec/
  printf '%s\n' '#!/bin/sh' "exec /tools/lib/$loader --library-path /tools/lib /tools/libexec/$name \"\$@\"" |
    install /dev/stdin "/tools/bin/$name"
done
install /usr/local/lib/backup/{repository.sh,generations.sh,dump/*} /tools/dump/
install /etc/ssl/certs/ca-certificates.crt /tools/
sync --file-system /tools
