#!/bin/bash
# Entry point: configures and runs a Nomad server, and sets up its ACLs.
#
#   NODE_NAME                                      Name of this server
#   PEERS                                          ADDRESS:PORT,... of the gossip ports of all servers
#   PORT_HTTP, PORT_RPC, PORT_SERF                 Ports to listen on
#   ADVERTISE_HTTP, ADVERTISE_RPC, ADVERTISE_SERF  ADDRESS:PORT at which other hosts reach those ports
#   CA_FILE                                        Certificates of the trusted authorities, as PEM
#   CERTIFICATE_FILE                               Certificate and key for server.global.nomad, as PEM
#   GOSSIP_KEY_FILE                                32 bytes in Base64
#   TOKEN_FILE                                     Management token, a UUID
#   SETTING_block.key                              Any other key; a value that is valid JSON is not a string
set -euo pipefail
# shellcheck source=/dev/null # api.sh
source /usr/local/lib/nomad-api.sh

readonly config=/run/nomad/server.json keyring=/data/server/serf.keyring

log() { printf 'nomad-start: %s\n' "$*" >&2; }
die() { log "$*" && exit 2; }

check_secrets() {
  local key
  key=$(<"$GOSSIP_KEY_FILE")
  [[ $key =~ ^[A-Za-z0-9+/]{43}=$ ]] || die "$GOSSIP_KEY_FILE must contain 32 bytes in Base64"
  [[ $(<"$TOKEN_FILE") =~ ^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$ ]] ||
    die "$TOKEN_FILE must contain a UUID in lowercase"
  # Nomad would silently prefer its keyring to the new key.
  [[ ! -e $keyring || $(<"$keyring") == *"$key"* ]] ||
    die "the gossip key is not in the servers' keyring; add it with \`nomad operator gossip keyring install\` first"
}

print_config() {
  jq --null-input --rawfile key "$GOSSIP_KEY_FILE" '
    (env.PEERS | split(",")) as $peers
    | {
        name: env.NODE_NAME,
        data_dir: "/data",
        disable_update_check: true,
        ports: { http: env.PORT_HTTP, rpc: env.PORT_RPC, serf: env.PORT_SERF } | map_values(tonumber),
        advertise: { http: env.ADVERTISE_HTTP, rpc: env.ADVERTISE_RPC, serf: env.ADVERTISE_SERF },
        server: {
          enabled: true,
          bootstrap_expect: $peers | length,
          encrypt: $key | rtrimstr("\n"),
          server_join: { retry_join: $peers, retry_interval: "3s" }
        },
        acl: { enabled: true },
        tls: {
          http: true, rpc: true, verify_server_hostname: true, verify_https_client: true,
          ca_file: env.CA_FILE, cert_file: env.CERTIFICATE_FILE, key_file: env.CERTIFICATE_FILE
        },
        consul: { auto_advertise: false, server_auto_join: false }
      }
    | reduce (env | to_entries[] | select(.key | startswith("SETTING_"))) as $setting (.;
        setpath($setting.key | ltrimstr("SETTING_") | split("."); $setting.value | try fromjson catch $setting.value))'
}

# Lets requests without a token list the tasks of services. Proxies need that, and only callers with a certificate can
# connect. An existing policy is kept, so that operators can extend it.
install_policy() { # HOST:PORT
  api "$1" acl/policy/anonymous || jq --null-input '{
    Name: "anonymous",
    Description: "Lets proxies list the tasks of services",
    Rules: "namespace \"default\" { capabilities = [\"read-job\"] }"
  }' | api "$1" acl/policy/anonymous --data @-
}

# Makes the token the cluster's first management token, as soon as there is a leader. Only the first attempt of any
# server has an effect.
set_up_acls() {
  local server=127.0.0.1:$PORT_HTTP answer
  until install_policy "$server" &>/dev/null; do
    sleep 1
    answer=$(jq --raw-input '{ BootstrapSecret: . }' "$TOKEN_FILE" |
      request "$server" acl/bootstrap --data @- 2>&1) || true
    if [[ $answer == *'bootstrap already done'* ]] && ! install_policy "$server" &>/dev/null; then
      log "the cluster does not accept the token in $TOKEN_FILE;" \
        "create a new token with \`nomad acl token create -type=management\`"
      sleep 10
    fi
  done
}

check_secrets
(umask 077 && print_config >"$config")
set_up_acls &
exec /usr/bin/nomad agent -config "$config"
