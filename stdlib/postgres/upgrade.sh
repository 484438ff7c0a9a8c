#!/bin/bash
# Entry point of the upgrade job. Converts a copy of /data/pgdata with pg_upgrade, and keeps the original as
# /data/pgdata.VERSION.
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/lib.sh

old_version=$(cat "$data/PG_VERSION" 2>/dev/null) || { echo "there is no database to upgrade" && exit; }
[[ $old_version != "$version" ]] || { echo "the database already has version $version" && exit; }
[[ -d /usr/lib/postgresql/$old_version ]] || die "this image cannot upgrade from version $old_version"
[[ ! -e $data/postmaster.pid ]] ||
  die "the server is running, or was not shut down cleanly; stop its container with \`docker stop\`"
[[ ! -e $data.$old_version ]] || die "$data.$old_version exists; move it away"

cd /tmp
rm -rf "$new_data"
checksums=$("/usr/lib/postgresql/$old_version/bin/pg_controldata" "$data" |
  sed -n 's/^Data page checksum version: *1$/--data-checksums/p')
initdb --pgdata="$new_data" --username=postgres --encoding=UTF8 --locale=C.UTF-8 --auth-local=peer \
  --auth-host=scram-sha-256 ${checksums:+"$checksums"} >/dev/null
pg_upgrade --old-bindir="/usr/lib/postgresql/$old_version/bin" --old-datadir="$data" \
  --new-datadir="$new_data" --username=postgres ||
  {
    tail -n 20 "$new_data"/pg_upgrade_output.d/*/*.txt 2>/dev/null || true
    die "the upgrade has failed, and the old data is unchanged"
  }
cp "$data/postgresql.auto.conf" "$new_data/"
read_generation "$data" >"$new_data/$generation_file"

# The libraries of the new release may sort strings differently, and pg_upgrade copies no statistics.
recover
reindexdb --host=/tmp --all --quiet
query --host=/tmp <<'END'
SELECT format('ALTER DATABASE %I REFRESH COLLATION VERSION', datname) FROM pg_database WHERE datallowconn \gexec
END
vacuumdb --host=/tmp --all --analyze-only --quiet
stop_recovered

mv "$data" "$data.$old_version"
mv "$new_data" "$data"
echo "upgraded to version $version; the old data is in $data.$old_version"
