# shellcheck shell=bash
# The operations that exchange the public keys of the hosts and switch the encryption on and off, and its reports.
# The caller runs each operation on all hosts before it starts the next one.
import common/files common/lists common/messages common/outcomes common/report common/this_host common/waiting
import encryption/files encryption/stages host/ownership

readonly handshake_wait_seconds=30
# WireGuard rejects the keys of a handshake after three minutes. An idle link may renew them only with the next
# keepalive, 25 s later, and repeats a lost attempt every 5 s. Source: its white paper, section 6.
readonly max_handshake_age_seconds=240
# A peer that has received data sends a packet within ten seconds, whatever its firewall does with that data. Source:
# section 6.5.
readonly keepalive_wait_seconds=12

silent_peers=()            # the result of find_silent_peers
declare -gA fitting_mtu=() # the result of find_narrow_paths, by the name of the peer

# Reads the files of this deployment's tunnel, and fails if it has none.
has_tunnel() {
  read_own_history
  read_tunnel
}

require_tunnel() { has_tunnel || die "$could_not_run" "this host has no tunnel; run \`herdc deploy\`"; }

# find_silent_peers NAME...: sets `silent_peers` to those of the peers that have no valid handshake.
find_silent_peers() {
  local name key time
  local -A handshake_at=()
  while read -r key time; do
    handshake_at[$key]=$time
  done < <(wg show "$tunnel_interface" latest-handshakes 2>/dev/null)
  silent_peers=()
  for name in "$@"; do
    [[ -n ${peer_address[$name]-} ]] || continue # this host
    key=${peer_key[${peer_address[$name]}]-unknown}
    if ((EPOCHSECONDS - ${handshake_at[$key]-0} > max_handshake_age_seconds)); then
      silent_peers+=("$name")
    fi
  done
}

has_handshakes() {
  find_silent_peers "$@"
  ((${#silent_peers[@]} == 0))
}

# find_narrow_paths NAME...: sets `fitting_mtu` for those of the peers that small packets reach through the tunnel, but
# not those of its MTU. A handshake is a small packet. The value is 0 for a running peer that cannot be tested, unless
# the source has an `mtu`. Needs find_silent_peers.
find_narrow_paths() {
  local name counters
  local -a connected=() unanswered=()
  fitting_mtu=()
  for name in "$@"; do
    if [[ -n ${peer_address[$name]-} ]] && ! is_listed "$name" "${silent_peers[@]}"; then
      connected+=("$name")
    fi
  done
  ((${#connected[@]} > 0)) || return 0
  counters=$(print_counters)
  measure_paths "${connected[@]}"

  for name in "${!fitting_mtu[@]}"; do
    if [[ ${fitting_mtu[$name]} == 0 ]]; then
      unanswered+=("$name")
      unset "fitting_mtu[$name]"
    fi
  done
  [[ -z $tunnel_mtu && ${#unanswered[@]} != 0 ]] || return 0

  # A handshake outlasts its peer, which may also just have restarted.
  wait_until "$keepalive_wait_seconds" have_all_sent "$counters" "${unanswered[@]}" || true
  connected=()
  for name in "${unanswered[@]}"; do
    if have_all_sent "$counters" "$name"; then
      connected+=("$name")
    fi
  done
  measure_paths "${connected[@]}"
}

# measure_paths NAME...: adds the results of tunnel_mtu.pl to `fitting_mtu`.
measure_paths() {
  local name mtu peer size
  local -A name_of=()
  (($# > 0)) && [[ $(ip -o link show dev "$tunnel_interface") =~ \ mtu\ ([0-9]+) ]] || return 0
  mtu=${BASH_REMATCH[1]}
  for name in "$@"; do
    name_of[${peer_address[$name]}]=$name
  done

  while read -r peer size; do
    fitting_mtu[${name_of[$peer]}]=$size
  done < <(perl -e "${runtime_files['deploy/tunnel_mtu.pl']}" "$tunnel_interface" "$tunnel_address" "$mtu" \
    "${!name_of[@]}")
}

# Prints "KEY RECEIVED_BYTES SENT_BYTES" for each peer.
print_counters() { wg show "$tunnel_interface" transfer 2>/dev/null || true; }

# have_all_sent COUNTERS NAME...: tests whether a packet has arrived from each peer since print_counters printed those.
have_all_sent() {
  local name key bytes
  local -A before=() now=()
  while read -r key bytes _; do
    before[${key:-none}]=$bytes
  done <<<"$1"
  while read -r key bytes _; do
    now[$key]=$bytes
  done < <(print_counters)
  for name in "${@:2}"; do
    key=${peer_key[${peer_address[$name]}]}
    [[ ${now[$key]-0} != "${before[$key]-0}" ]] || return 1
  done
}

# describe_narrow_path NAME
describe_narrow_path() {
  local name=$1 size=${fitting_mtu[$1]}
  if ((size == 0)); then
    echo "$name answers no ICMP echo request, so the path to it may lose the large packets of the tunnel unnoticed;" \
      "allow ICMP between the hosts, or set an MTU that is known to fit, such as \`encryption { mtu = 1280 }\`"
  else
    echo "the path to $name loses the large packets of the tunnel; set \`encryption { mtu = $size }\`"
  fi
}

# report_tunnel [--checks]: reports nothing if this deployment has no tunnel.
report_tunnel() {
  local name
  local -a names
  has_tunnel || return 0
  mapfile -t names < <(print_peer_names)
  find_silent_peers "${names[@]}"
  report_string stage "$tunnel_stage"
  report_string key "$(print_public_key 2>/dev/null)"
  report_list peers "${names[@]}"
  report_list silent "${silent_peers[@]}"
  report_string port "$tunnel_port"
  if [[ ! -e $private_key.next ]]; then
    report_string generation "$(print_files "$tunnel_directory/generation")"
  fi
  print_report tunnel "$host"

  [[ ${1-} == --checks ]] || return 0
  for name in "${silent_peers[@]}"; do
    report_check '' encryption "$name" "no handshake with $name; it is down, or UDP port $tunnel_port is blocked"
  done
  find_narrow_paths "${names[@]}"
  for name in "${!fitting_mtu[@]}"; do
    report_check '' mtu "$name" "$(describe_narrow_path "$name")"
  done
}

# set_peers "NAME ADDRESS [KEY]"...: makes these hosts the only peers. One without a KEY stays as it is. If this host's
# own entry has its next key, that one replaces the present one.
set_peers() {
  local entry name peer key peers='' keys='' own_key=''
  local -A owner_of_key=()
  require_tunnel
  for entry in "$@"; do
    [[ $entry =~ ^[[:alnum:]._-]+\ [0-9.]+(\ [A-Za-z0-9+/]{43}=)?$ ]] || die "$could_not_run" "invalid peer: $entry"
    read -r name peer key <<<"$entry"
    if [[ -n $key ]]; then
      [[ -z ${owner_of_key[$key]-} ]] || die "$failed" "${owner_of_key[$key]} and $name have the same key;" \
        "if one is a copy of the other, delete $private_key there, and $run_again"
      owner_of_key[$key]=$name
    fi
    if [[ $name == "$host" ]]; then
      own_key=$key
    elif [[ $peer != "$tunnel_address" && -n $key${peer_address[$name]-} ]]; then
      peers+="$name $peer"$'\n'
      keys+="$peer $key"$'\n'
    fi
  done
  [[ -z $own_key || $own_key == "$(print_public_key)" ]] || die "$failed" "the key of this host has just changed"

  { store_peers "$(printf %s "$peers" | sort)" && store_keys "$keys"; } || die "$failed" "cannot store the peers"
  if [[ -n $own_key && -e $private_key.next ]]; then
    mv -T -- "$private_key.next" "$private_key"
    sync -- "$tunnel_directory"
  fi
  read_tunnel
  if ! is_tunnel_current; then
    apply_tunnel || die "$failed" "failed to configure the tunnel"
    report_string action update
  fi
  print_report tunnel "$host"
}

# await_handshakes NAME...: also verifies the MTU, unless the tunnel already carries the traffic.
await_handshakes() {
  local name
  require_tunnel
  if ! wait_until "$handshake_wait_seconds" has_handshakes "$@"; then
    die "$failed" "no WireGuard handshake with ${silent_peers[*]}. Open UDP port $tunnel_port between the hosts, in" \
      "their firewalls and in those of their provider, and $run_again. With ufw: ufw allow $tunnel_port/udp"
  fi

  [[ $tunnel_stage == listening ]] || return 0
  find_narrow_paths "$@"
  for name in "${!fitting_mtu[@]}"; do
    die "$failed" "$(describe_narrow_path "$name"), and $run_again"
  done
}

# These two follow once all hosts have their handshakes. A stateful firewall between two hosts may drop the connections
# that use the tunnel in only one direction, so no host may stay ahead of the others.
route_peers() { require_tunnel && change_stage listening routed; }
drop_cleartext() { require_tunnel && change_stage routed enforced; }

# These three switch the encryption off, in this order.
accept_cleartext() {
  has_tunnel || return 0
  change_stage enforced routed
}

unroute_peers() {
  has_tunnel || return 0
  change_stage routed listening
}

delete_tunnel() {
  has_tunnel || return 0
  remove_tunnel || die "$failed" "failed to remove the tunnel"
  report_string action update
  print_report tunnel "$host"
}

# change_stage FROM TO: does nothing in any other stage.
change_stage() {
  if [[ $tunnel_stage == "$1" ]]; then
    set_stage "$2" || die "$failed" "failed to configure the tunnel"
    report_string action update
  fi
  print_report tunnel "$host"
}
