# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with image/std/lib.sh and the scripts that source this file
# Functions of the programs of a Patroni member. postgres.herd writes the file `member`.
# shellcheck source=/dev/null # image/std/lib.sh
source /usr/local/lib/postgres/lib.sh
readonly member=/etc/patroni-member.json config=$PATRONICTL_CONFIG_FILE own_api=127.0.0.1:8008

log() { printf 'postgres: %s\n' "$*" >&2; }

api() { curl --silent --max-time 5 --cacert "$tls/ca.pem" "${@:2}" "https://$1"; } # ADDRESS:PORT/PATH [OPTION...]

# Sends a request that changes something, and prints the answer.
post() { # ADDRESS:PORT/PATH JSON [OPTION...]
  api "$1" --max-time 60 --cert "$tls/certificate.pem" --key "$tls/key.pem" --data "$2" "${@:3}"
}

# Prints the ADDRESS:PORT of the API of the primary. Fails if there is none.
find_primary() {
  local peer
  for peer in $(jq --raw-output '.members[]' "$member"); do
    api "$peer/primary" --fail >/dev/null || continue
    echo "$peer"
    return 0
  done
  return 1
}

is_restart_pending() { api "$own_api/patroni" | jq --exit-status .pending_restart >/dev/null; }

# Runs psql on the server that this replica follows.
query_primary() { # OPTION...
  local connection
  connection=$(postgres -D "$data" -C primary_conninfo) && [[ -n $connection ]] || return 1
  PGOPTIONS='-c statement_timeout=0 -c lock_timeout=0 -c idle_session_timeout=0' \
    psql "${script_options[@]}" --dbname="$connection dbname=postgres connect_timeout=5" "$@"
}
