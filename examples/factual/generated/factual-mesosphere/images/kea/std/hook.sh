#!/bin/bash
# Runs Kea for herd-pull, from the files in dhcp/ of the generated directory. Requires host networking.
#
#   HOST_NAME      This server's key in servers.json
#   HOST_ADDRESS   This server's address, which clients see as the server identifier
#
#   kea-hook prepare DIR   Validate the configuration in DIR
#   kea-hook serve         Run Kea on the current configuration
#   kea-hook reload        Load the current configuration into the running Kea
#   kea-hook health        Exit with status 0 if Kea responds and has opened its sockets
set -euo pipefail
export LC_ALL=C

readonly state=${PULL_STATE:-/var/lib/herd}
readonly data=$state/kea # Kea's working directory: leases, control socket and effective configuration
readonly user=6767
export KEA_PIDFILE_DIR=. KEA_LOCKFILE_DIR=none
export KEA_DHCP_DATA_DIR=$data KEA_CONTROL_SOCKET_DIR=$data # since 2.6.3, Kea refuses other directories

die() {
  printf 'kea-hook: %s\n' "$*" >&2
  exit 1
}

# Prints the configuration of this server: kea-dhcp4.json, its entry in servers.json, and what only the host knows.
#
# A server without an entry was removed from `on`. It gets no pools, because the others have taken over its addresses.
# `herd-pull check` has neither HOST_NAME nor a network, so it validates the first server's entry without interfaces.
# Kea listens on one address of each interface in a declared network. HOST_ADDRESS takes precedence over a virtual IP.
# The tunnel of `encryption` has HOST_ADDRESS too, but carries no DHCP.
render() { # DIR
  local -a libraries=(/usr/lib/*/kea/hooks/libdhcp_lease_cmds.so)
  jq --slurpfile servers "$1/servers.json" --slurpfile links <(ip -json -4 address show up) \
    --arg library "${libraries[0]}" --arg name "${HOST_NAME-}" --arg own "${HOST_ADDRESS-}" '
    def number: split(".") | reduce .[] as $octet (0; . * 256 + ($octet | tonumber));
    def is_in($subnet): ($subnet | split("/")) as [$first, $length]
      | number - ($first | number) | . >= 0 and . < pow(2; 32 - ($length | tonumber));
    def interfaces($subnets): [
      $links[0][] | select(.ifname != "wg-herd") | .ifname as $interface | [.addr_info[]?.local // empty]
      | first((.[] | select(. == $own)), (.[] | select(is_in($subnets[])))) | "\($interface)/\(.)"
    ];
    ($servers[0] | .[if $name == "" then keys[0] else $name end]) as $server
    | .Dhcp4 |= (
      .subnet4 |= map(.pools = [{pool: ($server.pools[.subnet] // empty)}])
      | ."client-classes" |= $server."client-classes" + .
      | ."interfaces-config".interfaces =
          if $name == "" then [] else ."interfaces-config".interfaces // interfaces([.subnet4[].subnet]) end
      | ."lease-database" = {type: "memfile", name: "leases.csv"}
      | ."control-socket" = {"socket-type": "unix", "socket-name": "control.sock"}
      | ."hooks-libraries" |= [{library: $library}] + [.[]? | select(.library != $library)]
      | with_entries(select(.value != null))
    )' "$1/kea-dhcp4.json"
}

prepare() { # DIR
  local output
  render "$1" >"$1/kea-dhcp4.conf"
  [[ -s $1/kea-dhcp4.conf ]] || die "kea-dhcp4.json is empty"
  output=$(kea-dhcp4 -t "$1/kea-dhcp4.conf" 2>&1) ||
    die "Kea rejects the configuration: $(grep -v ' INFO ' <<<"$output")"
}

# Writes the effective configuration. It is rendered again, because interfaces may have changed since `prepare`.
activate() {
  local new
  new=$(mktemp "$state/kea-dhcp4.XXXXXX")
  if ! render "$state/current" >"$new" || ! jq -e '.Dhcp4."interfaces-config".interfaces != []' "$new" >/dev/null; then
    rm "$new"
    die "cannot listen: no interface has the address $HOST_ADDRESS or an address in a declared network"
  fi
  chmod 644 "$new"
  mv -T "$new" kea-dhcp4.conf
}

# Sends a command to Kea and prints the `arguments` of the response. Result 3 is an empty list, which is no error.
request() { # COMMAND [ARGUMENTS]
  local response
  response=$(printf '{"command": "%s"%s}' "$1" "${2:+, \"arguments\": $2}" | socat -t 60 - UNIX-CONNECT:control.sock) ||
    return
  jq -ne \
    'input | if .result == 0 or .result == 3 then .arguments // {} else "\(.text)\n" | halt_error(1) end' <<<"$response"
}

# Deletes each lease of an address that is now reserved for another MAC address. Kea would otherwise withhold the
# address from a replacement machine until the lease of the dead one expires.
release_replaced() {
  local addresses address
  addresses=$(request lease4-get-all | jq -r --slurpfile config kea-dhcp4.conf '
    ([$config[0].Dhcp4.subnet4[].reservations[]? | select(."ip-address" and ."hw-address")
      | {key: ."ip-address", value: (."hw-address" | ascii_downcase)}] | from_entries) as $owners
    | .leases[] | select(($owners[."ip-address"] // ."hw-address") != ."hw-address") | ."ip-address"')
  for address in $addresses; do
    request lease4-del "{\"ip-address\": \"$address\"}" >/dev/null
    echo "kea-hook: deleted the lease of $address, which is now reserved for another MAC address"
  done
}

release_replaced_after_start() {
  until request version-get &>/dev/null; do
    kill -0 $$ 2>/dev/null || return 0
    sleep 0.2
  done
  release_replaced
}

serve() {
  local -r capabilities=-all,+net_raw,+net_bind_service
  : "${HOST_NAME:?must be set}" "${HOST_ADDRESS:?must be set}"
  install -d -o "$user" -g "$user" -m 750 "$data"
  cd "$data"
  rm -f ./*.pid control.sock # after a restart of the container, another process may have the recorded PID
  activate
  (release_replaced_after_start &)
  exec setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs \
    --inh-caps "$capabilities" --ambient-caps "$capabilities" kea-dhcp4 -c kea-dhcp4.conf
}

reload() {
  cd "$data"
  activate
  request config-reload >/dev/null
  release_replaced
}

health() {
  cd "$data"
  request status-get | jq -e '.sockets.status == "ready"' >/dev/null ||
    die "Kea does not respond or cannot open its sockets"
}

case ${1-} in
  prepare) prepare "${2:?prepare requires a directory}" ;;
  serve | reload | health) "$1" ;;
  *) die "unknown command $(printf %q "${1-}"); expected prepare, serve, reload or health" ;;
esac
