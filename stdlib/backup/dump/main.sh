#!/bin/bash
# Entry point of the jobs of `std.backup.dump`, which run the image of the database. The variables are those of the
# database and of repository.sh, and BACKUP_SERVER, which is the name of the server. For `recover`, BACKUP_MOUNTS has
# the paths of its volumes, separated by colons.
#
#   main.sh backup [--start-over]     Back up a dump, and delete the expired backups. --start-over accepts that the
#                                     server has lost its tables, that a restore has failed, or that the earlier
#                                     backups are gone.
#   main.sh first                     Do that unless there is a backup, and fail unless the destination is writable
#   main.sh test [SERVER_FLAG...]     Load the latest backup into a temporary server
#   main.sh restore [ID] [--replace]  Load a backup into the server, which must have no tables without --replace
#   main.sh recover [SERVER_FLAG...]  Load the latest backup into the volumes of the server, which must be empty
#
# postgres.sh and mysql.sh each define these functions:
#
#   log_in HOST            Select the server for the other functions
#   is_ready               Test whether it accepts connections
#   count_tables           Print the number of tables in its databases
#   write_dump             Write its databases to files in the working directory
#   load_dump              Replace its databases with those in these files, and fail at the first error
#   run_scratch FLAG...    Run an empty server in /scratch that listens on 127.0.0.1, and accepts `log_in_scratch`
#   run_server FLAG...     Run a server that listens on 127.0.0.1, with the variables and the volumes of the real one
#   data_directory FLAG... Print where that keeps its data
# shellcheck disable=SC2154 # variables are shared with repository.sh
# shellcheck source=/dev/null
set -euo pipefail
export PATH=/tools/bin:$PATH SSL_CERT_FILE=/tools/ca-certificates.crt
source /tools/dump/repository.sh

readonly start_seconds=300
readonly unfinished_restore=/runs/unfinished-restore # the ID of a backup that is only partly loaded

# setting NAME...: prints the first of these variables that is not empty, or the file in its variant NAME_FILE.
setting() {
  local name file
  for name; do
    file=${name}_FILE
    if [[ -n ${!name-} ]]; then
      printf %s "${!name}"
      return
    elif [[ -n ${!file-} ]]; then
      cat -- "${!file}" || die "cannot read $file; make that file a secret of the service"
      return
    fi
  done
}

# await_server [PID]: waits until the server is ready, which takes long after its first start. Exits if PID ends.
await_server() {
  local deadline=$((SECONDS + start_seconds))
  until is_ready &>/dev/null; do
    ((SECONDS < deadline)) || die "the server has not accepted a connection within $start_seconds s"
    kill -0 "${1:-$$}" 2>/dev/null || die "the temporary server has not started: $(tail /tmp/scratch.log)"
    sleep 1
  done
}

# Keeps a part of a dump from becoming the latest backup, which the next restore would load.
require_finished_restore() {
  [[ ! -e $unfinished_restore || -n $starts_over ]] ||
    die "a restore has failed, so $BACKUP_SERVER may have only a part of its data; run" \
      "\`herdc run $BACKUP_NAME-restore -- $(<"$unfinished_restore") --replace\`, or accept that with" \
      "\`herdc run $BACKUP_NAME -- --start-over\`"
}

back_up() {
  local previous start
  require_finished_restore
  log_in "$BACKUP_SERVER"
  await_server
  start=$(date -u '+%F %T') # the dump lacks what is written after its start
  count_tables >table-count
  # Otherwise, the backups of a server that has lost its data would replace the good ones.
  if [[ $(<table-count) == 0 && -z $starts_over ]] && ! was_emptied && has_backup; then
    previous=$(restic dump "$(find_latest_backup)" /dump/table-count)
    [[ $previous == 0 ]] ||
      die "$BACKUP_SERVER has no tables; run \`herdc run $BACKUP_NAME-restore\`, or accept that with" \
        "\`herdc run $BACKUP_NAME -- --start-over\`"
  fi
  write_dump # to files, because restic would also save the start of a stream whose writer fails
  TZ=UTC save --time="$start" /dump
  rm -f "$unfinished_restore"
}

download() { restic restore "$1" --target=/ --verify; } # ID

# Loads the downloaded backup into the selected server.
load() {
  local count
  load_dump
  count=$(count_tables)
  echo "the server has $count tables, and the backup was made of $(<table-count)"
}

test_latest() { # SERVER_FLAG...
  local id
  id=$(resolve_backup latest)
  # The dump has the results of these scripts.
  rm -rf /docker-entrypoint-initdb.d/*
  install -d -m 0755 /scratch
  (umask 022 && cd / && run_scratch "$@") &>/tmp/scratch.log 9>&- &
  log_in_scratch
  await_server "$!"
  download "$id"
  load
}

is_in_volume() { # PATH
  local mount
  local -a mounts
  IFS=: read -ra mounts <<<"$BACKUP_MOUNTS"
  for mount in "${mounts[@]}"; do
    [[ $1/ != "${mount%/}"/* ]] || return 0
  done
  return 1
}

recover() { # SERVER_FLAG...
  local server directory id
  directory=$(data_directory "$@")
  is_in_volume "$directory" ||
    die "the restored data would be in $directory, which is not in a volume of $BACKUP_SERVER; for MySQL and MariaDB," \
      "add the service's \`--datadir=PATH\` to the \`test_args\` of $BACKUP_NAME"
  # A second server would damage the data of one that is running.
  [[ -z $(find "$directory" ! -type d ! -name '.herd-volume*' 2>/dev/null | head -n 1) ]] ||
    die "the volume of $BACKUP_SERVER is not empty; use \`herdc deploy --restore\`"
  id=$(resolve_backup latest)
  rm -rf /docker-entrypoint-initdb.d/*
  (umask 022 && cd / && run_server "$@") &>/tmp/scratch.log 9>&- &
  server=$!
  log_in 127.0.0.1
  await_server "$server"
  download "$id"
  load
  rm -f "$unfinished_restore"
  raise_generation "$id"
  kill "$server"
  wait "$server"
}

restore() { # [ID] [--replace]
  local word id=latest replaces='' count
  for word; do
    case $word in
      --replace) replaces=yes ;;
      *) id=$word ;;
    esac
  done
  log_in "$BACKUP_SERVER"
  await_server
  count=$(count_tables)
  [[ $count == 0 || -n $replaces ]] ||
    die "$BACKUP_SERVER has tables; to replace its databases, stop its clients and run" \
      "\`herdc run $BACKUP_NAME-restore -- $id --replace\`"
  id=$(resolve_backup "$id")
  download "$id"
  echo "$id" >"$unfinished_restore"
  sync "$unfinished_restore" /runs
  load
  rm "$unfinished_restore"
  raise_generation "$id" # not earlier, because that makes it the latest backup
}

if command -v pg_dump >/dev/null; then
  source /tools/dump/postgres.sh
elif command -v mariadb-dump >/dev/null || command -v mysqldump >/dev/null; then
  source /tools/dump/mysql.sh
else
  die "the image of $BACKUP_SERVER is not one of PostgreSQL, MySQL or MariaDB"
fi

mkdir /dump
cd /dump
# The container is kept after the run, and these files are not encrypted.
trap 'rm -rf /dump /scratch/data 2>/dev/null || true' EXIT
run_job "$@"
