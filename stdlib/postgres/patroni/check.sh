#!/bin/bash
# Checks of outcomes of a member, with the output and the statuses of image/std/check.sh.
#
#   patroni-check drift        `postgres-check drift`, and etcd has the configuration of the source
#   patroni-check replication  On the primary: a failover is possible, and loses nothing if `synchronous` is set
# shellcheck disable=SC2154 # lib.sh sets the variables
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/patroni.sh

read_cluster_config() { api "$own_api/config" --fail || { echo "Patroni cannot read etcd" >&2 && exit 2; }; }

check_drift() {
  local current
  postgres-check drift
  if is_restart_pending && postgres-check settings >/dev/null; then
    fail "a setting waits for a restart; see \`patronictl list\`"
  fi
  current=$(read_cluster_config)
  jq --exit-status --slurp 'map(del(.pause, .bootstrap.dcs.pause)) | .[0] == .[1].bootstrap.dcs' - "$config.all" \
    <<<"$current" >/dev/null || fail "the configuration in etcd differs; see \`patronictl show-config\`"
}

# A member that has just started takes some seconds to stream and to become the synchronous one.
check_replication() {
  local current problem synchronous
  [[ ! -e $data/standby.signal ]] || return 0
  current=$(read_cluster_config)
  ! jq --exit-status .pause <<<"$current" >/dev/null ||
    fail "Patroni is paused, so there is no failover; run \`patronictl resume\`"
  synchronous=$(jq '.synchronous_mode | . and . != "off"' <<<"$current")
  while :; do
    problem=$(describe_replicas "$synchronous")
    [[ -n $problem ]] || return 0
    ((SECONDS < 25)) || fail "$problem; see \`patronictl list\`"
    sleep 2
  done
}

# Prints what is wrong with the replicas of this primary, if anything.
describe_replicas() { # true|false, for synchronous mode
  query --set=replicas="$(jq '.members | length - 1' "$member")" --set=synchronous="$1" <<'SQL'
SELECT CASE
  WHEN count(*) < :replicas THEN format('only %s of %s replicas are streaming', count(*), :replicas)
  WHEN :synchronous AND NOT bool_or(sync_state IN ('sync', 'quorum'))
    THEN 'no replica is synchronous, so a failover is not possible'
  WHEN max(replay_lag) > '1 min' THEN format('a replica is %s s behind', extract(epoch FROM max(replay_lag))::int)
END
FROM pg_stat_replication WHERE state = 'streaming' AND application_name <> 'pg_basebackup'
SQL
}

case ${1-} in
  drift) check_drift ;;
  replication) check_replication ;;
  *) die "expected drift or replication" ;;
esac
