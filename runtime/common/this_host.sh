# shellcheck shell=bash
# Finding out which of the declared hosts this machine is.
import common/lists common/messages common/cluster_hosts

host=''             # the declared name of this host
address=''          # its declared address; may be empty
qualified_hosts=()  # the names that `at_host` accepts and that have a domain; set by the script
host_table_group='' # the group whose hosts `at_host` accepts by default
own_addresses=()    # all addresses of this machine, once read_own_addresses has run

# The CPU architecture of this machine, by Docker's name for it.
case $HOSTTYPE in
  x86_64*) readonly architecture=amd64 ;;
  aarch64*) readonly architecture=arm64 ;;
  *) readonly architecture=$HOSTTYPE ;;
esac

# at_host NAME: sets `address` for a host, and fails if the script does not apply to it. A script either defines this
# function, and then also sets its other per-host variables there, or calls use_hosts_of.
at_host() {
  [[ -n $1 && ${host_group[$1]-} == "$host_table_group" ]] || return 1
  address=${host_address[$1]}
}

# use_hosts_of GROUP: makes the script apply to the hosts of a group in hosts.conf.
use_hosts_of() {
  local name
  host_table_group=$1
  load_cluster_hosts
  for name in "${cluster_hosts[@]}"; do
    if [[ $name == *.* ]]; then
      qualified_hosts+=("$name")
    fi
  done
}

set_host() { host=$1; }

# address_of HOST: prints the address of another host of this script, without changing the per-host variables.
address_of() (
  at_host "$1" && printf '%s' "$address"
)

read_own_addresses() {
  local table family cidr
  ((${#own_addresses[@]} == 0)) || return 0
  table=$(ip -o addr show) || return
  while read -r _ _ family cidr _; do
    if [[ $family == inet* ]]; then
      own_addresses+=("${cidr%%/*}")
    fi
  done <<<"$table"
}

# has_address ADDRESS: tests whether this machine has an address. Every machine has the empty one.
has_address() {
  [[ -n $1 ]] || return 0
  read_own_addresses && is_listed "$1" "${own_addresses[@]}"
}

# Sets `host` from HERD_HOST or the host name. Completes a short name if exactly one declared host has it as its first
# label and has an address of this machine.
identify_host() {
  local name
  local -a matches=()
  host=${HERD_HOST:-$(hostname -s)}
  host=${host,,}
  if at_host "$host"; then
    return 0
  fi

  for name in "${qualified_hosts[@]}"; do
    if [[ ${name%%.*} == "$host" ]] && at_host "$name" && has_address "$address"; then
      matches+=("$name")
    fi
  done
  if ((${#matches[@]} == 1)); then
    host=${matches[0]}
  fi
}

# Sets `host` and its per-host variables. Exits unless this machine is one of the script's hosts.
find_host() {
  identify_host
  at_host "$host" ||
    die "$could_not_run" "this script does not apply to host $host; set HERD_HOST=NAME to override the host name"
  if [[ $address == 127.* || $address == ::1 ]]; then
    die "$could_not_run" "host $host is declared with the loopback address $address"
  fi
  # Two machines that act as the same host would cause a split brain.
  has_address "$address" ||
    die "$could_not_run" "host $host is declared with address $address, but this machine only has ${own_addresses[*]}"
}
