#!/bin/bash
# Entry point of the backup jobs. pgbackrest.sh lists their variables.
#
#   postgres-backup backup [OPTION...]  Back up the server in /data, or the primary among BACKUP_MEMBERS, and delete
#                                       expired backups. Then fail if there was no earlier backup.
#   postgres-backup first [OPTION...]   Do the same, but expect no earlier backup, and print the time of the new one
#   postgres-backup fallback            Run `backup` unless the first member responds, whose host has the usual job
#   postgres-backup test                Restore the latest backup and the WAL to /data, check all tables and indexes,
#                                       and delete them
#   postgres-backup restore [POINT]     Restore that point, the one in PG_RESTORE, or else the latest one, to /data,
#                                       which must be empty. After --print-time, only print the time of that point.
#   postgres-backup guard               Fail if /data is empty, but there are backups. With --init, create an empty
#                                       database instead. With --claim, make this copy the current one.
#
# BACKUP_MEMBERS has the ADDRESS:PORT of each member's pgBackRest server, which accepts a certificate from CA_KEY_FILE.
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/lib.sh

readonly fallback_seconds=30 # for which a member must be unreachable; its own job, if any, has started by then
readonly status_locked=50    # of pgBackRest, if another backup is running

# Prints those of the members that accept a connection. pgBackRest would wait minutes for each of the others.
reachable_members() { # ADDRESS:PORT...
  local member
  for member; do
    if timeout 5 bash -c ": >/dev/tcp/${member%:*}/${member#*:}" 2>/dev/null; then
      echo "$member"
    fi
  done
}

# Configures pgBackRest for the server or the members, and creates the repository if it is missing.
open_stanza() {
  local member members index=0
  local -a stanza=("pg1-path=$data" pg1-socket-path=/data)
  if [[ -n ${BACKUP_MEMBERS-} ]]; then
    herd-certificate "$CA_KEY_FILE" "$tls" "$certificate_user"
    stanza=()
    # shellcheck disable=SC2086 # several members
    members=$(reachable_members $BACKUP_MEMBERS)
    for member in ${members:-$BACKUP_MEMBERS}; do
      index=$((index + 1))
      stanza+=(
        "pg$index"-{"path=$data","host=${member%:*}"}
        "pg$index"-host-{type=tls,"port=${member#*:}","ca-file=$tls/ca.pem"}
      )
      stanza+=("pg$index"-host-{"cert-file=$tls/certificate.pem","key-file=$tls/key.pem"})
    done
  fi
  configure_pgbackrest "${stanza[@]}"
  # A backup waits for its WAL, so the `archive_command` also keeps an outdated member from completing one.
  if [[ -z ${BACKUP_MEMBERS-} ]]; then
    is_current_generation
  fi
  # `stanza-upgrade` would also accept an unrelated database, so it runs only for another major version.
  if pgbackrest info --output=json |
    jq --exit-status --arg version "$version" '.[0].db[-1] | . and .version != $version' >/dev/null; then
    pgbackrest stanza-upgrade
  fi
  pgbackrest stanza-create
}

back_up() { # [OPTION...]
  local type
  # After a failure, the server retries archiving only once a minute, or when it has the next segment.
  pgbackrest check --archive-timeout=120
  type=$(list_backups |
    jq --raw-output 'if any(.type == "full" and .timestamp.start > now - 6.5 * 86400) then "diff" else "full" end')
  PGBACKREST_TYPE=$type pgbackrest backup --log-level-console=info "$@" | grep -v ' command begin '
  pgbackrest info
}

start_backups() { # [OPTION...]
  open_stanza
  back_up "$@"
  echo "backup-time $(date +%s)"
}

# A new backup would hide that the destination loses its files. It is still made, because the database has no other.
continue_backups() { # [OPTION...]
  local earlier
  open_stanza
  earlier=$(list_backups)
  back_up "$@"
  [[ $earlier != '[]' ]] ||
    die "the new backup is complete, but $BACKUP_LOCATION has no earlier one, so no earlier time can be restored." \
      "Unless the first backup had failed, find out what has deleted them. Then run this job again"
}

fall_back() {
  local deadline=$((SECONDS + fallback_seconds)) first=${BACKUP_MEMBERS%% *} status=0
  while ((SECONDS < deadline)); do
    if [[ -n $(reachable_members "$first") ]]; then
      echo "the job on ${first%:*} makes the backup"
      return 0
    fi
    sleep 2
  done
  "$0" backup || status=$?
  if ((status != status_locked)); then
    return "$status"
  fi
  echo "the job on ${first%:*} is making the backup"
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

# Prints a time before which the restore has every acknowledged transaction. A restore that may stop at a gap, or that
# follows another timeline, is certain to have only those from before the start of its backup.
print_restore_time() {
  local backups archived=0 time
  backups=$(list_backups)
  [[ $backups != '[]' ]] || die "$BACKUP_NAME has no backup"
  if [[ $PG_RESTORE == latest || $PG_RESTORE == partial ]]; then
    if [[ $PG_RESTORE == latest && -z ${PG_RESTORE_TIMELINE-} ]]; then
      archived=$(pgbackrest repo-get --raw --ignore-missing "$archived_time_file") || archived=0
    fi
    time=$(jq --arg archived "$archived" '[.[-1].timestamp.start, ($archived | tonumber?)] | max' <<<"$backups")
  else
    time=$(date --date="$PG_RESTORE" +%s)
    ((time >= $(jq '.[0].timestamp.stop' <<<"$backups"))) || die "$BACKUP_NAME has no backup from before $PG_RESTORE"
  fi
  echo "backup-time $time"
}

restore() { # [--print-time] [POINT]
  local prints_time=''
  if [[ ${1-} == --print-time ]]; then
    prints_time=yes
    shift
  fi
  PG_RESTORE=${1:-${PG_RESTORE:-latest}}
  configure_pgbackrest
  if [[ -n $prints_time ]]; then
    print_restore_time
  else
    [[ ! -e $data ]] || die "the volume is not empty; use \`herdc deploy --restore\`"
    create_data
  fi
}

# The update of a server that has its data does not depend on the destination. With PG_RESTORE, the server fills an
# empty volume itself.
guard() { # [--claim|--init]
  local backups
  configure_pgbackrest
  if [[ -e $data && ${1-} == --claim ]]; then
    raise_generation "$data"
  elif [[ -e $data || -n ${PG_RESTORE-} ]]; then
    return 0
  elif [[ ${1-} != --init ]]; then
    require_no_backup
  else
    backups=$(list_backups)
    [[ $backups != '[]' ]] || return 0
    read_password
    create_data --beside-backups
  fi
}

[[ -n ${BACKUP_TYPE-} ]] || { echo "backups are turned off" && exit; }
case ${1-} in
  backup) continue_backups "${@:2}" ;;
  first) start_backups "${@:2}" ;;
  fallback) fall_back ;;
  test) test_restore ;;
  restore) restore "${@:2}" ;;
  guard) guard "${@:2}" ;;
  *) die "expected backup, first, fallback, test, restore or guard" ;;
esac
