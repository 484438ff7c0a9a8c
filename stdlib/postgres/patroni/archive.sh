#!/bin/bash
# The `archive_command` of a member. pgBackRest requires its own name in that command.
#
#   patroni-pgbackrest PATH
#
# Every member keeps a WAL file until the archive has it, so that a new primary can archive what the previous one could
# not. pgBackRest may damage a file that two servers push at once, so the primary goes first, and the replicas take
# turns. Source: https://pgbackrest.org/configuration.html#section-backup/option-archive-mode-check
# shellcheck disable=SC2154 # lib.sh sets the variables
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/patroni.sh
readonly path=$1 name=${1##*/}
readonly differs=45 # the status of pgBackRest if the archive has the file with other contents

# Copies of a segment can differ after the last record of their timeline, or in bytes that the server does not use.
is_of_earlier_timeline() {
  local history
  history=$(find "$data/pg_wal/" -name '*.history' -printf '%f\n' | sort | tail -n 1)
  [[ ${history:0:8} > ${name:0:8} ]]
}

push_as_primary() {
  postgres-pgbackrest "$path" || { (($? == differs)) && is_of_earlier_timeline; }
}

# The archive normally has the file by then, and pgBackRest only compares the checksum.
push_after_primary() {
  local status push="postgres-pgbackrest $path"
  if [[ $name == *.history ]]; then
    push="pgbackrest archive-get $name /tmp/$name || $push" # a restore reads the date of the file
  fi
  status=$(query_primary --set=VERBOSITY=terse --output=/dev/null \
    --command="DO \$\$ DECLARE marker text = 'pg_wal/archive_status/$name.ready'; BEGIN
        WHILE (pg_stat_file(marker, true)).modification > clock_timestamp() - interval '10 s' LOOP
          PERFORM pg_sleep(0.2);
        END LOOP;
        IF (pg_stat_file(marker, true)).size IS NOT NULL THEN RAISE 'the primary has not archived $name yet'; END IF;
      END \$\$" \
    --command="SELECT pg_advisory_lock(5432, hashtext('$name'))" \
    --command="\\! { $push; } >&2; echo \$?")
  [[ $status == 0 || $status == "$differs" ]]
}

if [[ -e $data/standby.signal ]]; then
  push_after_primary
elif pg_isready --quiet || ! find_primary >/dev/null; then
  push_as_primary
else
  die "another member has become the primary, and archives $name"
fi
