#!/bin/bash
# Entry point of the backup jobs. pgbackrest.sh lists their variables.
#
#   postgres-backup backup [OPTION...]  Back up the server in /data, or the primary among BACKUP_MEMBERS, and delete
#                                       expired backups
#   postgres-backup test                Restore the latest backup and the WAL to /data, check all tables and indexes,
#                                       and delete them
#   postgres-backup restore             Restore the point in PG_RESTORE, or else the latest one, to /data, which must be
#                                       empty. With --print-time, only print the time of that point.
#
# BACKUP_MEMBERS has the ADDRESS:PORT of each member's pgBackRest server, which accepts a certificate from CA_KEY_FILE.
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/lib.sh

back_up() {
  local member index=0 type
  local -a stanza=("pg1-path=$data" pg1-socket-path=/data)
  if [[ -n ${BACKUP_MEMBERS-} ]]; then
    herd-certificate "$CA_KEY_FILE" "$tls" "$certificate_user"
    stanza=()
    for member in $BACKUP_MEMBERS; do
      index=$((index + 1))
      stanza+=(
        "pg$index"-{"path=$data","host=${member%:*}"}
        "pg$index"-host-{type=tls,"port=${member#*:}","ca-file=$tls/ca.pem"}
      )
      stanza+=("pg$index"-host-{"cert-file=$tls/certificate.pem","key-file=$tls/key.pem"})
    done
  fi
  configure_pgbackrest "${stanza[@]}"
  # `stanza-upgrade` would also accept an unrelated database, so it runs only for another major version.
  if pgbackrest info --output=json |
    jq --exit-status --arg version "$version" '.[0].db[-1] | . and .version != $version' >/dev/null; then
    pgbackrest stanza-upgrade
  fi
  pgbackrest stanza-create
  # After a failure, the server retries archiving only once a minute, or when it has the next segment.
  pgbackrest check --archive-timeout=120
  type=$(list_backups |
    jq --raw-output 'if any(.type == "full" and .timestamp.start > now - 6.5 * 86400) then "diff" else "full" end')
  PGBACKREST_TYPE=$type pgbackrest backup --log-level-console=info "$@" | grep -v ' command begin '
  pgbackrest info
}

test_restore() {
  local server='' end
  configure_pgbackrest
  end=$(archive_end) # first, because the archive keeps growing
  trap 'stop_recovered 2>/dev/null; rm -rf "$new_data"' EXIT
  pgbackrest restore --pg1-path="$new_data" --archive-mode=off
  recover
  require_replayed "$end"
  pg_amcheck --host=/tmp --all --install-missing --heapallindexed
  psql --host=/tmp --no-psqlrc --tuples-only --no-align \
    --command="SELECT 'restored and checked the transactions up to '
      || coalesce(pg_last_xact_replay_timestamp()::text, 'the backup')"
  stop_recovered
  trap - EXIT
  rm -rf "$new_data"
}

# The latest point is that of the last file in the archive.
print_restore_time() {
  local backups archive time
  backups=$(list_backups)
  [[ $backups != '[]' ]] || die "$BACKUP_NAME has no backup"
  if [[ $PG_RESTORE == latest || $PG_RESTORE == partial ]]; then
    archive=$(find_archive)
    time=$(pgbackrest repo-ls "$archive" --recurse --output=json | jq '[.[].time] | max')
  else
    time=$(date --date="$PG_RESTORE" +%s)
  fi
  echo "backup-time $time"
}

restore() { # [--print-time]
  PG_RESTORE=${PG_RESTORE:-latest}
  configure_pgbackrest
  if [[ ${1-} == --print-time ]]; then
    print_restore_time
  else
    [[ ! -e $data ]] || die "the volume is not empty; use \`herdc deploy --restore\`"
    create_data
  fi
}

[[ -n ${BACKUP_TYPE-} ]] || { echo "backups are turned off" && exit; }
case ${1-} in
  backup) back_up "${@:2}" ;;
  test) test_restore ;;
  restore) restore "${@:2}" ;;
  *) die "expected backup, test or restore" ;;
esac
