#!/bin/bash
# Entry point of a member of a Patroni cluster. It has the variables of image/start.sh, and:
#
#   CA_KEY_FILE        Private key of the certificate authority of the members and of etcd
#   CERTIFICATE_NAMES  Host names and addresses of this member, separated by spaces
#
# postgres.herd writes /etc/patroni-member.json. Patroni never creates a database: it takes over the one that it finds,
# or copies that of the primary.
# Source of the settings: https://patroni.readthedocs.io/en/latest/yaml_configuration.html
# shellcheck disable=SC2016 # jq expands the variables in its programs
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/postgres/lib.sh
readonly member=/etc/patroni-member.json config=$PATRONICTL_CONFIG_FILE

log() { printf 'postgres: %s\n' "$*" >&2; }
api() { curl --silent --max-time 5 --cacert "$tls/ca.pem" "https://$1"; } # ADDRESS:PORT/PATH

# `bootstrap` would let a member without data run initdb, so only one with data gets it.
write_config() {
  local access
  access=$(write_access hostssl)
  jq --arg tls "$tls" --arg data "$data" --arg user "$certificate_user" --arg access "$access" '
    { certfile: "\($tls)/certificate.pem", keyfile: "\($tls)/key.pem" } as $certificate
    | { username: $user, sslmode: "verify-ca", sslrootcert: "\($tls)/ca.pem",
        sslcert: $certificate.certfile, sslkey: $certificate.keyfile } as $login
    | ({ shared_buffers: env.SHARED_BUFFERS, max_connections: env.MAX_CONNECTIONS } | with_entries(select(.value))
        + (env | with_entries(select(.key | startswith("SETTING_")) | .key |= ltrimstr("SETTING_")))) as $settings
    # Patroni takes these only from the configuration of the whole cluster.
    | ($settings | with_entries(select(.key | test(
        "^(max_(connections|locks_per_transaction|worker_processes|prepared_transactions"
        + "|wal_senders|replication_slots)|wal_(level|keep_size)|track_commit_timestamp)$")))) as $shared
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
            synchronous_mode: .synchronous, failsafe_mode: true,
            postgresql: { use_pg_rewind: true, parameters: $shared }
          }
        },
        postgresql: {
          listen: "0.0.0.0:5432", connect_address: .sql, data_dir: $data, bin_dir: "/opt/postgresql/bin",
          pgpass: "/run/postgresql/pgpass", use_unix_socket: true, basebackup: { checkpoint: "fast" },
          authentication: { superuser: { username: "postgres" }, replication: $login, rewind: $login },
          pg_hba: (["hostssl replication,postgres \($user) all cert"] + ($access | split("\n"))),
          parameters: ({
            unix_socket_directories: "/run/postgresql", dynamic_shared_memory_type: "mmap",
            ssl: "on", ssl_ca_file: "\($tls)/ca.pem",
            ssl_cert_file: $certificate.certfile, ssl_key_file: $certificate.keyfile
          } + $settings)
        }
      }
      * (if env.BACKUP_TYPE then {
          postgresql: {
            parameters: ({ archive_mode: "on", archive_timeout: 60, archive_command: "pgbackrest archive-push %p" }
              + $settings)
          }
        } else {} end)
      * .overrides' "$member" >"$config.all"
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
    api 127.0.0.1:8008/patroni | jq --exit-status '.replication | length > 0' >/dev/null &&
    [[ ! -e $data/standby.signal ]]; do
    log "switching over: $(curl --silent --max-time 60 --cacert "$tls/ca.pem" \
      --cert "$tls/certificate.pem" --key "$tls/key.pem" \
      --data "$(jq --compact-output '{ leader: .name }' "$member")" https://127.0.0.1:8008/switchover)"
    sleep 1
  done
}

# Runs Patroni until it exits. The passwords are set again whenever this member becomes the primary.
serve() {
  local patroni backup_server='' role prepared_role='' signal=''
  rm -f "$ready_file"
  env --default-signal patroni "$config" &
  patroni=$!
  trap 'signal=stop' INT TERM
  trap 'signal=${signal:-reload}' HUP
  while kill -0 "$patroni" 2>/dev/null && [[ $signal != stop ]]; do
    if [[ -n ${BACKUP_TYPE-} ]] && ! kill -0 "$backup_server" 2>/dev/null; then
      pgbackrest server &
      backup_server=$!
    fi
    if [[ $signal == reload ]]; then
      signal='' prepared_role=''
      read_password && write_config && publish_config && kill -s HUP "$patroni"
    fi
    role=$([[ -e $data/standby.signal ]] && echo replica || echo primary)
    if [[ $role != "$prepared_role" ]] && pg_isready --quiet; then
      if create_replicator && set_passwords; then prepared_role=$role && : >"$ready_file"; else rm -f "$ready_file"; fi
    fi
    sleep 1
  done
  trap '' INT TERM HUP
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
  # etcd may still describe the database that was lost.
  scope=$(jq --raw-output .scope "$member")
  printf '%s\n' "$scope" 'Yes I am aware' | patronictl remove "$scope" >/dev/null ||
    { rm -r "$data" && die "cannot reset etcd"; }
  write_config
fi
if [[ -e $data/PG_VERSION ]]; then
  claim_data
fi
publish_config
serve
