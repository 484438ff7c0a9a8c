#!/bin/bash
# Runs the WireGuard tunnel that the files in /etc/herd/wireguard describe; see files.sh.
#
#   tunnel.sh start   Create the interface if it is missing, and apply the files. Open connections are not disturbed.
#   tunnel.sh stop    Delete the interface. The traffic to the peers is discarded.
#   tunnel.sh remove  Delete the interface and the routes
#   tunnel.sh check   Exit with status 0 if nothing has changed since the last `start`
#
# This is a program, not a module: a unit runs a copy of it at boot.
set -euo pipefail
shopt -s nullglob
export LC_ALL=C PATH=${PATH:+$PATH:}/usr/sbin:/usr/bin:/sbin:/bin

readonly directory=${HERD_ROOT-}/etc/herd/wireguard
readonly applied_routes=${HERD_ROOT-}/run/herd/tunnel.routes
readonly applied_state=${HERD_ROOT-}/run/herd/tunnel.state
readonly interface=wg-herd
readonly table=4844
readonly bypass_mark=0x8000000 # of packets that stay outside the tunnel, such as WireGuard's own
readonly overhead_bytes=80     # as in wg-quick(8)
readonly max_link_mtu=1500     # a path between two sites rarely carries the jumbo frames of their links

# A packet that matches a rule with the first priority jumps to the last one, and so skips the tunnel's table.
readonly bypass_priority=50 lookup_priority=51 last_priority=52

read -r address port mtu <"$directory/link"

die() {
  echo "tunnel: $*" >&2
  exit 1
}

has_interface() { ip link show dev "$interface" &>/dev/null; }

# Prints the other interface that has the host's address.
print_link() { ip -o -4 address show to "$address/32" | awk -v own="$interface" '$2 != own { print $2; exit }'; }

print_mtu() { ip -o link show dev "$1" | sed -E 's/.* mtu ([0-9]+) .*/\1/'; }

create_interface() (
  local descriptor
  ip link add "$interface" type wireguard 2>/dev/null && return
  for descriptor in "/proc/$BASHPID/fd"/*; do # the daemon must not keep the locks and the pipes of a deployment
    descriptor=${descriptor##*/}
    if ((descriptor > 2)); then
      exec {descriptor}>&-
    fi
  done
  WG_I_PREFER_BUGGY_USERSPACE_TO_POLISHED_KMOD=1 setsid --wait wireguard-go "$interface" </dev/null >/dev/null ||
    die "the kernel has no WireGuard, and wireguard-go has not started; it needs /dev/net/tun"
)

# The keepalive makes each side start a handshake at once after a restart, and renew it on an idle link.
print_configuration() {
  local peer key
  printf '%s\n' '[Interface]' "PrivateKey = $(<"$directory/private.key")" "ListenPort = $port" "FwMark = $bypass_mark"
  while read -r peer key; do
    [[ -n $key ]] || continue
    printf '%s\n' '[Peer]' "PublicKey = $key" "Endpoint = $peer:$port" "AllowedIPs = $peer/32" \
      'PersistentKeepalive = 25'
  done <"$directory/public.keys"
}

configure_interface() {
  local link=$1 command=syncconf own_key link_mtu
  own_key=$(wg pubkey <"$directory/private.key")
  if [[ $(wg show "$interface" public-key) != "$own_key" || $(wg show "$interface" listen-port) != "$port" ]]; then
    command=setconf # this forgets the handshakes, which prove nothing about the new key or port
  fi
  link_mtu=$(print_mtu "$link")
  link_mtu=$((link_mtu < max_link_mtu ? link_mtu : max_link_mtu))

  # Docker's masquerading uses the address of the outgoing interface.
  if [[ -z $(ip -o -4 address show dev "$interface" to "$address/32") ]]; then
    ip -4 address flush dev "$interface"
    ip address add "$address/32" dev "$interface"
  fi
  # A peer's packets arrive on both interfaces, which the strict reverse-path filter would not accept.
  tee "${HERD_ROOT-}/proc/sys/net/ipv4/conf"/{"$link","$interface"}/rp_filter <<<2 >/dev/null
  if ! print_configuration | wg "$command" "$interface" /dev/stdin ||
    ! ip link set dev "$interface" mtu "${mtu:-$((link_mtu - overhead_bytes))}" up; then
    die "cannot use UDP port $port; if another program has it, set \`encryption { port = ... }\`"
  fi
}

# Prints the arguments of ip(8) for each rule and route, without `add`. Without `protocol kernel`, systemd-networkd
# would delete them when it starts.
print_routes() {
  local kind text
  printf 'rule pref %s protocol kernel\n' "$last_priority nop" \
    "$bypass_priority fwmark $bypass_mark/$bypass_mark goto $last_priority" "$lookup_priority lookup $table"
  sort -u /dev/null "$directory"/*.routes | while read -r kind text; do
    if [[ $kind == bypass ]]; then
      echo "rule pref $bypass_priority $text goto $last_priority protocol kernel"
    elif [[ $kind == route ]]; then
      echo "route $text dev $interface src $address table $table protocol kernel"
      # This one remains if the interface disappears. An `unreachable` route would make the reverse-path filter drop the
      # peer's ARP requests, which SSH needs.
      echo "route $text dev lo metric 4096 table $table protocol kernel"
    fi
  done
}

# replace_routes LINES: adds the new ones first, so that no packet takes another way meanwhile.
replace_routes() {
  local wanted=$1 error
  local -a words
  while read -r -a words; do
    case ${words[0]-} in
      route) ip route replace "${words[@]:1}" ;;
      rule) error=$(ip rule add "${words[@]:1}" 2>&1) || [[ $error == *'File exists'* ]] || die "ip rule: $error" ;;
    esac
  done <<<"$wanted"
  touch -- "$applied_routes"
  tac -- "$applied_routes" | while read -r -a words; do
    if [[ ${#words[@]} != 0 && $'\n'$wanted$'\n' != *$'\n'"${words[*]}"$'\n'* ]]; then
      ip "${words[0]}" delete "${words[@]:1}" 2>/dev/null || true
    fi
  done
  echo "$wanted" >"$applied_routes"
}

print_state() {
  local link setting
  link=$(print_link)
  for setting in public-key listen-port fwmark allowed-ips; do
    wg show "$interface" "$setting" | sort
  done
  cat -- "$directory"/{link,private.key,public.keys} "$directory"/*.routes | sha256sum
  print_mtu "$link"
  print_mtu "$interface"
  cat -- "${HERD_ROOT-}/proc/sys/net/ipv4/conf/$link/rp_filter"
  ip rule show | grep -E "^($bypass_priority|$lookup_priority|$last_priority):"
  ip -4 route show table all | grep -wF "table $table" || true
}

start() {
  local link
  install -d -m 0750 -- "${applied_state%/*}" # as make_run_directory in common/paths.sh does
  chown -- :docker "${applied_state%/*}" 2>/dev/null || true
  rm -f -- "$applied_state"
  link=$(print_link)
  [[ -n $link ]] || die "no interface has the address $address"
  has_interface || create_interface
  configure_interface "$link"
  replace_routes "$(print_routes)"
  print_state >"$applied_state.new"
  mv -- "$applied_state.new" "$applied_state"
}

# wireguard-go exits when its interface is deleted.
stop() {
  rm -f -- "$applied_state"
  if has_interface; then
    ip link delete dev "$interface"
  fi
}

case ${1-} in
  start | stop) "$1" ;;
  remove) replace_routes '' && stop ;;
  check) [[ -e $applied_state && $(print_state 2>/dev/null) == "$(<"$applied_state")" ]] ;;
  *) die "expected start, stop, remove or check" ;;
esac
