# shellcheck shell=bash
# The addresses that the isolation needs, but that the source does not declare: the further addresses of the other
# hosts, and the name servers of this one.
import common/cluster_hosts common/files common/paths

declare -gA reported_addresses=() # by host, between spaces. A host that has never reported has no entry.

# Omits the hosts that have left the cluster. Needs load_cluster_hosts.
load_reported_addresses() {
  local name addresses
  reported_addresses=()
  [[ -r ${path_of[reported_addresses]} ]] || return 0
  while read -r name addresses; do
    [[ -n $name && -n ${host_group[$name]-} ]] || continue
    reported_addresses[$name]=$addresses
  done <"${path_of[reported_addresses]}"
}

# set_reported_addresses HOST ADDRESSES
set_reported_addresses() { reported_addresses[$1]=$2; }

# Prints the contents of the file from which they are loaded.
print_reported_addresses() {
  local name
  for name in "${!reported_addresses[@]}"; do
    echo "$name${reported_addresses[$name]:+ ${reported_addresses[$name]}}"
  done | sort
}

# is_unicast_address TEXT: tests whether a string is one IPv4 or IPv6 address that is neither a loopback nor a
# link-local one. iptables would resolve another string as a name, or fail to load all rules.
is_unicast_address() {
  local LC_ALL=C text=$1 byte='(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])' group='[0-9a-f]{1,4}' colons
  if [[ $text =~ ^$byte(\.$byte){3}$ ]]; then
    [[ $text != @(0|127|169.254).* ]] && ((${text%%.*} < 224))
    return
  fi
  [[ $text =~ ^([23][0-9a-f]|f[cd])[0-9a-f]{2}: ]] || return 1
  colons=${text//[^:]/}
  if [[ $text == *::* ]]; then
    [[ $text =~ ^$group(:$group)*::($group(:$group)*)?$ ]] && ((${#colons} <= 7))
  else
    [[ $text =~ ^$group(:$group){7}$ ]]
  fi
}

is_link_local() { [[ $1 == 169.254.* ]]; }

# Prints the servers to which Docker may forward the queries of a container without `dns`, from that container's own
# address. Source: Docker's documentation, "DNS services"; it skips the stub of systemd-resolved.
print_name_servers() {
  local server
  {
    print_files "$system_root"/{etc,run/systemd/resolve}/resolv.conf | awk '$1 == "nameserver" { print $2 }'
    print_files "$system_root/etc/docker/daemon.json" | tr -d '[:space:]' |
      sed -nE 's/.*"dns":\[([^]]*)\].*/\1\n/p' | tr -d '"' | tr , '\n'
  } | sort -u | while read -r server; do
    if is_unicast_address "${server,,}"; then
      echo "$server"
    fi
  done
}
