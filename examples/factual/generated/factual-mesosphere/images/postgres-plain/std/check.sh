#!/bin/bash
# Checks of outcomes, which run in the container of a server. Each prints what is wrong and exits with status 1. Status
# 2 means that the server did not respond.
#
#   postgres-check drift        The settings of the source are in effect
#   postgres-check settings     No other parameter is invalid or waits for a restart
#   postgres-check archive      The WAL does not accumulate
#   postgres-check backup DAYS  The destination has a backup of the last DAYS days, and the WAL since then
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
# shellcheck disable=SC2016 # jq expands the variables in its programs
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/lib.sh

# Listing a directory over SFTP takes a round trip for each file. The weekly test reads the WAL that is left out.
readonly listing_seconds=5
readonly new_backup="make a new backup with \`herdc run ${BACKUP_NAME-}-backup\`"

# The values may be secrets, so the server reads the file itself, and the message has only the names.
check_drift() {
  report_rows --set=file="$settings_file" <<'END'
WITH differing AS (
  SELECT lower(key) AS name FROM json_each_text(pg_read_file(:'file')::json)
  WHERE NOT EXISTS (
    SELECT FROM pg_file_settings
    WHERE lower(name) = lower(key) AND applied AND sourcefile NOT LIKE '%.auto.conf' AND CASE
      -- Patroni converts this parameter to megabytes.
      WHEN name = 'wal_keep_size' AND setting <> value THEN setting = (pg_size_bytes(value) / 1048576)::text
      ELSE lower(setting) = lower(value) END
  ) OR lower(key) IN (SELECT lower(name) FROM pg_settings WHERE sourcefile LIKE '%.auto.conf')
)
SELECT 'settings are not in effect, because they are overridden, invalid or wait for a restart: '
  || string_agg(name, ', ' ORDER BY name)
FROM differing HAVING count(*) > 0
END
}

# These are no drift, because a start does not undo them, and the server may fail to start with them.
check_settings() {
  report_rows --set=file="$settings_file" <<'END'
WITH pending AS (
  SELECT coalesce(lower(name), sourcefile) AS name FROM pg_file_settings WHERE error IS NOT NULL
  UNION SELECT lower(name) FROM pg_settings WHERE pending_restart
  EXCEPT SELECT lower(key) FROM json_each_text(pg_read_file(:'file')::json)
  -- A restart would not change these.
  EXCEPT SELECT lower(name) FROM pg_settings WHERE source IN ('command line', 'override')
)
SELECT 'manual changes are invalid or wait for a restart: ' || string_agg(name, ', ' ORDER BY name)
  || '; undo them, and use `settings` instead'
FROM pending HAVING count(*) > 0
END
}

# A replica fails to archive whenever it is ahead of the primary's archiver, so only the age counts there.
check_archive() {
  [[ -n ${BACKUP_TYPE-} ]] || return 0
  report_rows --set=service="$BACKUP_NAME" <<'END'
SELECT format('the archive is %s s behind, and the WAL will fill the disk; see the error in `herdc logs %s`',
  extract(epoch FROM age)::int, :'service')
FROM pg_stat_archiver,
  (SELECT now() - min(modification) AS age FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready') AS waiting
WHERE age > '5 min'
  OR (age > '15 s' AND NOT pg_is_in_recovery() AND last_failed_time > coalesce(last_archived_time, '-infinity'))
END
}

# Runs pgBackRest, and fails the check if it cannot read the destination.
read_destination() { # ARGUMENT...
  timeout 20 pgbackrest --stanza="$BACKUP_NAME" "$@" ||
    fail "the destination of the backups does not respond; see \`herdc logs $BACKUP_NAME\`" >&2
}

check_backup() { # DAYS
  local info error latest
  [[ -n ${BACKUP_TYPE-} && ! -e $data/standby.signal ]] || return 0
  info=$(read_destination info --output=json | jq '.[0]')
  error=$(jq --raw-output 'select(.status.code == 99) | .repo[0].status.message' <<<"$info")
  [[ -z $error ]] || fail "cannot read the destination of the backups: $error"

  latest=$(jq '.db[-1].id as $id | .backup[-1] | select(. and .database.id == $id)' <<<"$info")
  [[ -n $latest ]] || fail "the destination has no backup; $new_backup"
  jq --exit-status --argjson days "$1" '.timestamp.stop > now - $days * 86400' <<<"$latest" >/dev/null ||
    fail "the latest backup is more than $1 days old; $new_backup"
  ! jq --exit-status .error <<<"$latest" >/dev/null ||
    fail "the latest backup has found damaged pages; see \`pgbackrest info\`, and keep the earlier backups"
  check_backup_files "$info"
  check_wal "$(archive_directory <<<"$info")" "$latest"
}

# Compares the size of the latest backup, and of those that it builds on, with the size that pgBackRest has recorded.
check_backup_files() { # INFO
  local label size files
  while read -r label size; do
    files=$(read_destination repo-ls "backup/$BACKUP_NAME/$label" --recurse --output=json </dev/null)
    jq --exit-status --argjson size "$size" '.["backup.manifest"]
      and ([del(.["backup.manifest", "backup.manifest.copy"])[].size] | add) >= $size' <<<"$files" >/dev/null ||
      fail "files of the backup $label are missing; run \`herdc run $BACKUP_NAME-backup -- --type=full\`"
  done < <(jq --raw-output '(.backup[-1] | [.label] + .reference) as $labels
    | .backup[] | select(.label | IN($labels[])) | "\(.label) \(.info.repository.delta)"' <<<"$1")
}

# Prints the WAL segment of a position, and the later ones that the server regards as archived. A segment in which the
# timeline changes belongs to the new timeline.
#
# A restore may stop before the timeline that it follows has begun. The history then lists that timeline too, with an
# end before its beginning, so an ancestor counts only up to the earliest of the later forks.
list_archived_segments() { # LSN
  query --set=start="$1" <<'END'
WITH server AS (
  SELECT setting::int AS size, pg_current_wal_lsn() AS lsn, left(pg_walfile_name(pg_current_wal_lsn()), 8) AS timeline
  FROM pg_settings WHERE name = 'wal_segment_size'
), ancestors AS (
  SELECT upper(lpad(to_hex(line[1]::int), 8, '0')) AS timeline,
    min(div(line[2]::pg_lsn - '0/0', size)) OVER (ORDER BY line[1]::int DESC) AS ends_in
  FROM server,
    regexp_matches(pg_read_file(format('pg_wal/%s.history', timeline), 0, 1000000, true), '^(\d+)\t(\S+)', 'gn') line
), segments AS (
  SELECT number = first AS is_first, coalesce((SELECT min(timeline) FROM ancestors WHERE number < ends_in), timeline)
    || right(pg_walfile_name('0/1'::pg_lsn + number * size), 16) AS name
  FROM server, div(:'start'::pg_lsn - '0/0', size) AS first, generate_series(first, div(lsn - '0/0', size) - 1) number
)
SELECT name FROM segments
WHERE is_first OR name || '.ready' NOT IN (SELECT name FROM pg_ls_archive_statusdir()) ORDER BY name
END
}

check_wal() { # ARCHIVE_DIRECTORY BACKUP
  local segments directory present missing deadline=$((SECONDS + listing_seconds))
  local -a directories
  segments=$(list_archived_segments "$(jq --raw-output .lsn.start <<<"$2")")
  [[ ${segments:0:24} == "$(jq --raw-output .archive.start <<<"$2")" ]] ||
    fail "the latest backup belongs to a timeline that a restore has abandoned; $new_backup"
  mapfile -t directories < <(cut -c 1-16 <<<"$segments" | sort --unique --reverse)
  for directory in "${directories[@]}"; do
    present=$(read_destination repo-ls "$1/$directory" --filter='^[0-9A-F]{24}-[0-9a-f]{40}(\.[a-z0-9]+)?$')
    missing=$(comm -23 <(grep "^$directory" <<<"$segments") <(cut -c 1-24 <<<"$present"))
    [[ -z $missing ]] ||
      fail "the archive lacks the WAL file ${missing:0:24}, so later changes cannot be restored; $new_backup"
    ((SECONDS < deadline)) || break
  done
}

case ${1-} in
  drift) check_drift ;;
  settings) check_settings ;;
  archive) check_archive ;;
  backup) check_backup "$2" ;;
  *) die "expected drift, settings, archive or backup" ;;
esac
