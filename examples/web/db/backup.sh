#!/bin/sh
# Dumps the database to /backups, and points /backups/latest at the dump once it has been read back in full.
set -eu
umask 077
cd /backups
trap 'rm -f partial' EXIT
# Free the space of expired dumps first, but never delete the latest good one.
find . -name '*.dump' -mtime +14 ! -name "$(readlink latest || true)" -delete
name=$(date --utc +%Y-%m-%dT%H%M%SZ).dump
pg_dump --format=custom --file=partial
sync partial
pg_restore --file=/dev/null partial # on a full disk, pg_dump can truncate the file and still succeed
mv partial "$name"
ln -sfn "$name" latest
echo "wrote $name"
