#!/bin/bash
# Entry point of a member of a Patroni cluster. It has the variables of image/std/start.sh, and:
#
#   CA_KEY_FILE        Private key of the certificate authority of the members and of etcd
#   CERTIFICATE_NAMES  Host names and addresses of this member, separated by spaces
#   MEMBER_OPTIONS     JSON object with the inputs `synchronous` and `overrides`
#
# Patroni never creates a database: it takes over the one that it finds, or copies that of the primary.
# Source of the settings: https://patroni.readthedocs.io/en/latest/yaml_configuration.html
# shellcheck disable=SC2016 # jq expands the variables in its programs
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/patroni.sh

# Patroni takes these only from the configuration of the whole cluster.
readonly shared_settings=(
  max_{connections,locks_per_transaction,worker_processes,prepared_transactions,wal_senders,replication_slots}
  wal_{level,keep_size,log_hints} track_commit_timestamp
)

# `bootstrap` would let a member without data run initdb, so only one with data gets it.
write_config() {
  local access
  access=$(write_access hostssl)
  print_settings always 'patroni-pgbackrest %p' | jq --arg tls "$tls" --arg data "$data" \
    --arg user "$certificate_user" --arg access "$access" --arg shared_names "${shared_settings[*]}" '
    { certfile: "\($tls)/certificate.pem", keyfile: "\($tls)/key.pem" } as $certificate
    | { username: $user, sslmode: "verify-ca", sslrootcert: "\($tls)/ca.pem",
        sslcert: $certificate.certfile, sslkey: $certificate.keyfile } as $login
    | (env.MEMBER_OPTIONS | fromjson) as $options
    | ({ max_slot_wal_keep_size: "8GB" } + input) as $settings
    | ($settings | with_entries(select(.key | IN($shared_names | splits(" "))))) as $shared
    | {
        scope, name,
        restapi: ($certificate
          + { listen: "0.0.0.0:8008", connect_address: .api, cafile: "\($tls)/ca.pem", verify_client: "optional" }),
        ctl: ($certificate + { cacert: "\($tls)/ca.pem" }),
        etcd3: {
          hosts: .etcd, protocol: "https",
          cacert: "\($tls)/ca.pem", cert: $certificate.certfile, key: $certificate.keyfile
        },
        watchdog: { mode: "off" },
        log: { level: "INFO", deduplicate_heartbeat_logs: true },
        bootstrap: {
          dcs: {
            synchronous_mode: $options.synchronous, failsafe_mode: true,
            postgresql: { use_pg_rewind: true, parameters: $shared }
          }
        },
        postgresql: {
          listen: "0.0.0.0:5432", connect_address: .sql, data_dir: $data, bin_dir: "/opt/postgresql/bin",
          pgpass: "/run/postgresql/pgpass", use_unix_socket: true, basebackup: { checkpoint: "fast" },
          remove_data_directory_on_rewind_failure: true,
          authentication: { superuser: { username: "postgres" }, replication: $login, rewind: $login },
          pg_hba: (["hostssl replication,postgres \($user) all cert"] + ($access | split("\n"))),
          parameters: ({
            unix_socket_directories: "/run/postgresql", dynamic_shared_memory_type: "mmap",
            ssl: "on", ssl_ca_file: "\($tls)/ca.pem",
            ssl_cert_file: $certificate.certfile, ssl_key_file: $certificate.keyfile
          } + $settings)
        }
      }
      * $options.overrides' "$member" - >"$config.all"
  jq '.bootstrap.dcs.postgresql.parameters + .postgresql.parameters' "$config.all" >"$settings_file"
  jq "$([[ -e $data/PG_VERSION ]] && echo . || echo 'del(.bootstrap)')" "$config.all" >"$config"
}

# Patroni reads `bootstrap.dcs` only once. An operator's `pause` is kept.
publish_config() {
  local current
  current=$(timeout 20 patronictl show-config 2>/dev/null) && [[ -n $current ]] || return 0
  jq --arg current "$current" \
    '.bootstrap.dcs + if $current | test("(^|\n)pause: true") then { pause: true } else {} end' "$config.all" |
    timeout 20 patronictl edit-config --force --quiet --replace - || log "cannot update the configuration in etcd"
}

# Succeeds if this member must create the database: it is the first one, and all the others are running without data.
# Waits while one is unreachable, because that may have the data.
must_create_data() {
  local peer role unknown
  [[ ! -e $data/PG_VERSION ]] && jq --exit-status '.api == .members[0]' "$member" >/dev/null || return 1
  while :; do
    unknown=''
    for peer in $(jq --raw-output '.members[1:][]' "$member"); do
      role=$(api "$peer/patroni" | jq --raw-output .role) || role=''
      [[ -z $role || $role == uninitialized ]] || return 1
      if [[ -z $role ]]; then
        unknown+=" $peer"
      fi
    done
    [[ -n $unknown ]] || return 0
    log "this member has no data, and waits for$unknown"
    sleep 2
  done
}

# Makes etcd forget the database that was lost. patronictl refuses that until the lock of its last leader has expired.
reset_etcd() {
  local scope deadline=$((SECONDS + 120))
  scope=$(jq --raw-output .scope "$member")
  until printf '%s\n' "$scope" 'Yes I am aware' | patronictl remove "$scope" >/dev/null; do
    ((SECONDS < deadline)) || return 1
    log "waiting until the lock of the previous primary has expired"
    sleep 3
  done
}

create_replicator() {
  [[ ! -e $data/standby.signal ]] || return 0
  psql --no-psqlrc --quiet --set=ON_ERROR_STOP=1 <<END
SET synchronous_commit = local;
SELECT 'CREATE ROLE $certificate_user LOGIN REPLICATION' WHERE to_regrole('$certificate_user') IS NULL \\gexec
GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean), pg_stat_file(text, boolean), pg_read_binary_file(text),
  pg_read_binary_file(text, bigint, bigint, boolean) TO $certificate_user; -- for pg_rewind
END
}

# Hands the role of the primary to a replica. One that has just restarted needs a moment to become the synchronous one.
switch_over() {
  local deadline=$((SECONDS + 30))
  while ((SECONDS < deadline)) &&
    api "$own_api/patroni" | jq --exit-status '.replication | length > 0' >/dev/null &&
    [[ ! -e $data/standby.signal ]]; do
    log "switching over: $(post "$own_api/switchover" "$(jq --compact-output '{ leader: .name }' "$member")")"
    sleep 1
  done
}

# Runs Patroni until it exits. The passwords are set again whenever this member becomes the primary.
# Bash 5.2 exits if a trap runs while it parses a command substitution, so only subshells have one.
serve() {
  local patroni repair backup_server='' role prepared_role='' signal=''
  rm -f "$ready_file"
  env --default-signal patroni "$config" &
  patroni=$!
  patroni-repair &
  repair=$!
  trap 'signal=stop' INT TERM
  trap 'signal=${signal:-reload}' HUP
  while kill -0 "$patroni" 2>/dev/null && [[ $signal != stop ]]; do
    if [[ -n ${BACKUP_TYPE-} ]] && ! kill -0 "$backup_server" 2>/dev/null; then
      pgbackrest server &
      backup_server=$!
    fi
    if [[ $signal == reload ]]; then
      signal='' prepared_role=''
      (write_config && publish_config) && kill -s HUP "$patroni"
    fi
    role=primary
    if [[ -e $data/standby.signal ]]; then
      role=replica
    fi
    if [[ $role != "$prepared_role" ]] && pg_isready --quiet; then
      if (read_password && create_replicator && set_passwords); then
        prepared_role=$role
        : >"$ready_file"
      else
        rm -f "$ready_file"
      fi
    fi
    sleep 1
  done
  trap '' INT TERM HUP
  kill "$repair" 2>/dev/null || true
  switch_over
  kill "$patroni" 2>/dev/null || true
  wait "$patroni"
}

umask 077
trap 'exit 143' INT TERM
[[ -w /data ]] || die "/data is not writable by user $(id -u)"
read_password
# shellcheck disable=SC2086 # several names
herd-certificate "$CA_KEY_FILE" "$tls" "$certificate_user" $CERTIFICATE_NAMES
configure_pgbackrest
write_config
if must_create_data; then
  rmdir "$data" 2>/dev/null || true
  create_data
  reset_etcd || { rm -r "$data" && die "cannot reset etcd"; }
  write_config
fi
if [[ -e $data/PG_VERSION ]]; then
  claim_data
  reset_overridden_settings "${shared_settings[@]}"
fi
publish_config
serve
