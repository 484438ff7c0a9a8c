#!/bin/bash
# Entry point of the keepalived image. Keeps a virtual IP address on one healthy host of a group. Requires host
# networking and the capabilities NET_ADMIN and NET_RAW.
#
#   ADDRESS    The virtual IP address
#   MACHINES   The hosts' own addresses, comma-separated, in order of priority (default: those in the file below)
#   CHECKS     Local TCP ports, comma-separated. A host releases the address if one of them refuses connections
#   GROUP_ID   VRRP router ID from 1 to 255, unique in the network (default: the last octet of ADDRESS)
#
#   /etc/keepalived/herd/NAME.peers   "ADDRESS HOST" for each host; SIGHUP reloads it
#   /var/lib/haproxy/drained          The hosts that must not hold the address, one per line; optional
#
#   keepalived-start           Run until stopped
#   keepalived-start check     Exit with status 0 if the ports accept connections
#   keepalived-start health    Exit with status 0 if keepalived has reported a state
#   keepalived-start holds     Exit with status 0 if this host holds the address
set -euo pipefail
export LC_ALL=C

readonly config=/run/keepalived/keepalived.conf
readonly state=/run/keepalived/state
readonly drained=/run/keepalived/drained
readonly lifetime=5 # seconds

die() {
  printf 'keepalived-start: %s\n' "$*" >&2
  exit 1
}

require_address() { # NAME VALUE
  [[ $2 =~ ^([0-9]{1,3}\.){3}[0-9]{1,3}$ ]] || die "$1 is $(printf %q "$2"); it must be an IPv4 address"
}

require_number() { # NAME VALUE MOST
  if [[ ! $2 =~ ^[1-9][0-9]{0,4}$ ]] || (($2 > $3)); then
    die "$1 is $(printf %q "$2"); it must be a number from 1 to $3"
  fi
}

list_peers() { grep -hs '^[0-9]' /etc/keepalived/herd/*.peers || true; }

# Finds this host in MACHINES, and sets `own`, `interface`, `peers` and `priority`.
own='' interface='' priority=''
peers=()
find_machine() {
  local -a all
  local machine found name MACHINES=${MACHINES:-$(list_peers | cut -d ' ' -f 1 | paste -sd ,)}
  local -A interface_of=()
  while read -r _ name _ found _; do
    if [[ $name != wg-herd ]]; then # the tunnel of `encryption` has the host's address too
      interface_of[${found%%/*}]=$name
    fi
  done < <(ip -o -4 addr show)
  IFS=, read -r -a all <<<"${MACHINES:?must be set}"
  peers=()
  for machine in "${all[@]}"; do
    require_address "an address in MACHINES" "$machine"
    if [[ -n ${interface_of[$machine]-} ]]; then
      own=$machine interface=${interface_of[$machine]}
    else
      peers+=("$machine")
    fi
  done
  [[ -n $own ]] || die "this machine has none of the addresses in MACHINES ($MACHINES)"
  ((${#peers[@]} == ${#all[@]} - 1)) || die "this machine has several of the addresses in MACHINES ($MACHINES)"
  priority=$((200 - $(index_of "$own" "${all[@]}")))
}

index_of() { # WORD WORDS...
  local wanted=$1 index=0
  while shift && [[ $1 != "$wanted" ]]; do index=$((index + 1)); done
  echo "$index"
}

# Preemption is off, because every failover drops connections. The master repeats its gratuitous ARP every two seconds,
# because neighbours may have relearned the address from a host where keepalived was killed. The instance has no
# `interface`, so that its advertisements follow the routes, which lead through the tunnel with `encryption`.
write_config() {
  cat >"$config" <<END
global_defs {
  enable_script_security
  script_user root
  vrrp_garp_master_refresh 2
}
vrrp_script ports {
  script "/usr/local/bin/keepalived-start check"
  interval 1
  timeout 3
  fall 2
  rise 2
}
track_file drained {
  file "$drained"
  weight 0
}
vrrp_instance address {
  state BACKUP
  nopreempt
  virtual_router_id $GROUP_ID
  priority $priority
  advert_int 1
  unicast_src_ip $own
  unicast_peer {
$(printf '    %s\n' ${peers[@]+"${peers[@]}"})
  }
  virtual_ipaddress {
    $ADDRESS/32 dev $interface
  }
  track_interface {
    $interface
  }
  track_script {
    ports
  }
  track_file {
    drained
  }
  notify "/usr/local/bin/keepalived-start note"
}
END
}

# Writes 1 to the file that keepalived tracks if the host with this address is drained, and 0 otherwise.
note_drained() { # ADDRESS
  local name value=0
  name=$(list_peers | awk -v own="$1" '$1 == own { print $2 }')
  if [[ -n $name ]] && grep -qsxF -- "$name" /var/lib/haproxy/drained; then
    value=1
  fi
  if [[ $(cat "$drained" 2>/dev/null) != "$value" ]]; then
    echo "$value" >"$drained"
  fi
}

# Checks the ports on the host's own address, where containers publish them.
check() {
  local own interface port
  local -a ports
  read -r own interface <"$state.own"
  note_drained "$own"
  IFS=, read -r -a ports <<<"$CHECKS"
  for port in "${ports[@]}"; do
    # shellcheck disable=SC2016 # the inner shell expands these
    timeout 2 bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$own" "$port" 2>/dev/null || return 1
  done
  renew "$interface"
}

# Renews the lifetime of the address. If the container is killed, the kernel removes the address when it expires, so two
# hosts cannot keep it indefinitely.
renew() { # INTERFACE
  # If keepalived removes the address concurrently, this restores it for at most one lifetime.
  if holds && [[ -n $(ip -o addr show dev "$1" to "$ADDRESS/32") ]]; then
    ip addr change "$ADDRESS/32" dev "$1" valid_lft "$lifetime" preferred_lft "$lifetime"
  fi
}

# keepalived calls this with INSTANCE NAME STATE PRIORITY.
note() {
  local interface
  printf '%s\n' "$3" >"$state.new" && mv "$state.new" "$state"
  read -r _ interface <"$state.own"
  renew "$interface"
}

health() { [[ -s $state ]] || die "keepalived has not yet reported whether this host holds $ADDRESS"; }
holds() { [[ $(cat "$state" 2>/dev/null) == MASTER ]]; }

main() {
  local port
  local -a ports
  : "${ADDRESS:?must be set}" "${CHECKS:?must be set}"
  require_address ADDRESS "$ADDRESS"
  GROUP_ID=${GROUP_ID:-${ADDRESS##*.}}
  require_number GROUP_ID "$GROUP_ID" 255
  IFS=, read -r -a ports <<<"$CHECKS"
  for port in "${ports[@]}"; do require_number "a port in CHECKS" "$port" 65535; done
  find_machine
  rm -rf "${config%/*}" # a stale PID file would prevent keepalived from starting
  mkdir -p "${config%/*}"
  printf '%s %s\n' "$own" "$interface" >"$state.own"
  note_drained "$own"
  write_config
  # Remove an address left by a killed instance, because another host has taken it over.
  ip addr del "$ADDRESS/32" dev "$interface" 2>/dev/null || true
  keepalived --dont-fork --log-console --vrrp --use-file "$config" --pid /run/keepalived/pid \
    --vrrp_pid /run/keepalived/vrrp.pid &
  supervise "$!"
}

# Bash 5.2 exits if a trap runs while it parses a command substitution, so only subshells have one.
supervise() { # PID
  local pid=$1 code=0
  trap '(find_machine && write_config) && kill -HUP "$pid"' HUP
  trap 'kill -TERM "$pid"' TERM INT
  while kill -0 "$pid" 2>/dev/null; do wait "$pid" && code=0 || code=$?; done
  return "$code"
}

case ${1-} in
  '') main ;;
  check | health | holds) "$1" ;;
  note) note "${@:2}" ;;
  *) die "unknown command $(printf %q "$1"); expected check, health or holds" ;;
esac
