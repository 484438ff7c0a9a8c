#!/bin/bash
# Runs beside Patroni, and takes the two steps that Patroni leaves to an operator.
# shellcheck disable=SC2154 # lib.sh sets the variables
set -uo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/patroni.sh

await_health() { # SECONDS
  local deadline=$((SECONDS + $1))
  until patroni-health &>/dev/null; do
    ((SECONDS < deadline)) || return 1
    sleep 2
  done
}

restart_if_pending() { post "$1/restart" '{ "restart_pending": true }' --fail >/dev/null; } # ADDRESS:PORT

# A replica cannot have a lower `max_connections` than its primary, so Patroni starts it with the old value, and a
# switchover passes that on. The primary has to restart first. The same holds for four other limits.
# Source: https://patroni.readthedocs.io/en/latest/patroni_configuration.html, "parameters that touch shared memory"
lower_limits() {
  local primary deadline=$((SECONDS + 30))
  is_restart_pending || return 0
  log "restarting the primary and then this member, to lower a limit"
  # The primary needs a moment to read the new configuration, unless it has restarted already.
  until { primary=$(find_primary) && restart_if_pending "$primary"; } || ((SECONDS > deadline)); do
    sleep 2
  done
  for _ in 1 2 3; do # in case this member has not replayed the primary's restart yet
    sleep 5
    await_health 60 && is_restart_pending || return 0
    restart_if_pending "$own_api"
  done
}

# Prints the end of the WAL of a replica that is not streaming. A new copy would discard WAL that is not archived.
stalled_position() {
  query 2>/dev/null <<'END'
SELECT greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
WHERE pg_is_in_recovery() AND NOT EXISTS (SELECT FROM pg_stat_wal_receiver WHERE status = 'streaming')
  AND NOT EXISTS (SELECT FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready')
END
}

# Copies the data again if the primary has deleted the WAL at a position. A slot that has exceeded its limit keeps no
# WAL any more, so it is replaced.
copy_if_wal_is_gone() { # LSN
  local is_gone
  is_gone=$(
    query_primary --set=position="$1" --set=slot="$(postgres -D "$data" -C primary_slot_name)" <<'END'
SELECT min(right(name, 16)) > right(pg_walfile_name(:'position'::pg_lsn + 1), 16)
FROM pg_ls_dir('pg_wal', false, false) AS name WHERE name ~ '^[0-9A-F]{24}$';
\out /dev/null
SELECT pg_drop_replication_slot(slot_name), pg_create_physical_replication_slot(slot_name, true)
FROM pg_replication_slots WHERE slot_name = :'slot' AND wal_status = 'lost';
END
  )
  [[ $is_gone == t ]] || return 0
  log "the primary has deleted the WAL that this member needs: $(post "$own_api/reinitialize" '{}')"
}

# Only a deployment creates a container, so a crash or a reboot of this member never restarts the primary.
readonly has_started=/run/postgresql/has-started

previous_position=''
while sleep 5; do
  if [[ ! -e $has_started ]] && await_health 0; then
    touch "$has_started"
    lower_limits
  fi
  [[ -e $data/standby.signal ]] || continue
  position=$(stalled_position)
  if [[ -n $position && $position == "$previous_position" ]]; then
    copy_if_wal_is_gone "$position"
  fi
  previous_position=$position
done
