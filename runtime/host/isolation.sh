# shellcheck shell=bash
# The firewall rules that let a container connect only to the ports that its source references.
#
# The first four bytes of a container's MAC address identify its service. ebtables, the only one to see the MAC address
# of a destination, marks the packets that the source allows. iptables refuses each other new connection to the cluster
# or to a link-local address. In the mode `off`, it refuses only those to the servers without authentication; see
# guard.sh.
# These files in the firewall's directory start with the deployment's first name:
#
#   isolation.host.rules    refuses connections. Without this file, the others have no effect.
#   SERVICE.access.rules    marks those that the service may open, and records those that it may not
#   SERVICE.exempt.rules    suspends the isolation on this host, because the service's container has no such address
import common/blocks common/cluster_hosts common/project common/this_host host/addresses host/firewall host/ownership

# encryption/rules.sh has the mark 0x8000000.
readonly allowed_mark=0x1000000
readonly local_mark=0x2000000 # allowed if the destination is an address of this host
readonly refused_mark=0x4000000
readonly reported_mark=0x10000000 # allowed if the destination is a further address of another host
readonly service_mask=ff:ff:ff:ff:00:00
readonly guard_only_line='# The isolation is off.' # starts isolation.host.rules in that mode

is_isolated='' # set by the script of a service, of a job or of a host

# The values of the generated isolation.conf, once load_isolation has run.
isolation_mode=''              # off, report or enforce
isolated_blocks=()             # the CIDR blocks with the addresses that the source declares
declare -gA sockets_of=()      # a line "PROTOCOL PORTS PLACE" for each socket, by the name of its destination
declare -gA link_of=()         # the entry of `links` that opens all ports of a service, by its name
declare -gA client_hosts=()    # these three are by the name of a service or a job
declare -gA client_networks=() # own:NAME or internal:NAME for each of its further networks
declare -gA client_access=()   # the names of the destinations that it may connect to
guarded=()                     # the names of the destinations without authentication
shared_access=()               # those that the containers outside the cluster's networks may connect to

declare -gA mac_prefixes=() # the results of mac_prefix_of

load_isolation() {
  [[ -z $isolation_mode ]] || return 0
  load_cluster_hosts
  source_generated "machines/${host_group[$host]}/isolation.conf"
}

# destination NAME PROTOCOL PORTS PLACE...: adds sockets to a destination. isolation.conf calls this. PROTOCOL is tcp,
# udp or any, and PORTS is FIRST:LAST. A PLACE is container:SERVICE, a CIDR block, or local:BLOCK for all addresses of
# the hosts in that block. For a host without a declared address, it is local:NAME.
destination() {
  local name=$1 protocol=$2 ports=$3 place
  for place in "${@:4}"; do
    sockets_of[$name]+="$protocol $ports $place"$'\n'
  done
}

# is_host_at HOST PLACE: tests whether a PLACE that starts with `local:` includes a host.
is_host_at() {
  local declared=${host_address[$1]-} hosts=${2#local:}
  if [[ $hosts == */* ]]; then
    [[ -n $declared ]] && is_in_blocks "$declared" "$hosts"
  else
    [[ $hosts == "$1" ]]
  fi
}

# place_chain PLACE: returns in REPLY the chain of ebtables that marks the packets to the further addresses of such a
# PLACE. isolation.host.rules fills it, so that the rules of a service do not change with those addresses.
place_chain() {
  bridge_of "$first_name $1"
  REPLY=HERD-ISO-${REPLY##*-}
}

# mac_prefix_of SERVICE: returns in REPLY the bytes with which the MAC addresses of its containers start. The two lowest
# bits of the first one mean a locally administered unicast address. The compiler refuses two names with the same
# result; see backend/docker/isolation.cpp.
mac_prefix_of() {
  local name=$1 digest
  if [[ -z ${mac_prefixes[$name]-} ]]; then
    digest=$(exec sha256sum <<<"$first_name $name")
    printf -v REPLY %02x "$((0x${digest:0:2} & 0xfc | 2))"
    mac_prefixes[$name]=$REPLY:${digest:2:2}:${digest:4:2}:${digest:6:2}
  fi
  REPLY=${mac_prefixes[$name]}
}

# mac_address_of SERVICE [NUMBER]: returns in REPLY the MAC address of one of its containers. The default is a random
# NUMBER, for a temporary container.
mac_address_of() {
  local number=${2-$((RANDOM + 3))}
  mac_prefix_of "$1"
  printf -v REPLY %s:%02x:%02x "$REPLY" "$((number >> 8))" "$((number & 255))"
}

# Returns in REPLY the chain that examines the packets of this deployment's containers. It passes the connections
# without a reference on to the chain REPLY-DENY.
isolation_chain() {
  bridge_of "$first_name"
  REPLY=HERD-ISO-${REPLY##*-}
}

# isolate_network NETWORK: prints the rules that send the packets from a Docker network to that chain.
isolate_network() {
  local bridge
  bridge_of "${1#herd-}"
  bridge=$REPLY
  isolation_chain
  printf '%s\n' {iptables/{mangle,nat},ip6tables/mangle}" -A HERD-ISO -i $bridge -j $REPLY"
}

# --- The rules of the host ---

# Prints the rules of the modes `report` and `enforce`. Needs `reported_addresses`.
print_host_isolation() {
  local block chain
  isolation_chain
  chain=$REPLY
  echo "ebtables/nat -I PREROUTING -j HERD-ISO"
  isolate_network "herd-$first_name"
  print_name_resolution "$chain"
  print_examination iptables icmp "$chain"
  print_examination ip6tables ipv6-icmp "$chain"
  for block in "${isolated_blocks[@]}" 169.254.0.0/16; do
    echo "iptables/mangle -A $chain -d $block -g $chain-DENY"
  done
  echo "ip6tables/mangle -A $chain -d fe80::/10 -g $chain-DENY"
  print_reported_rules "$chain"
  if [[ $isolation_mode == enforce ]]; then
    print_translation_guard "$chain"
    print_refusal iptables "$chain-DENY"
    print_refusal ip6tables "$chain-DENY"
  fi
}

# print_name_resolution CHAIN: prints the rules that let each container query the name servers of this host. They come
# first, so no address that another host reports can stop that. Clouds have theirs on a link-local address.
print_name_resolution() {
  local chain=$1 server table protocol
  local -a tables
  for server in 169.254.0.0/16 $(print_name_servers); do
    tables=(iptables/{mangle,nat})
    if [[ $server == *:* ]]; then
      tables=(ip6tables/mangle)
    fi
    for table in "${tables[@]}"; do
      for protocol in tcp udp; do
        echo "$table -A $chain -p $protocol -m conntrack --ctorigdst $server --ctorigdstport 53 -j RETURN"
      done
    done
  done
}

# print_reported_rules CHAIN: prints the rules for the further addresses of the other hosts. They come last, so a host
# opens nothing by reporting an address that an earlier rule refuses, such as that of a container.
print_reported_rules() {
  local chain=$1 name ip program place
  local -a places
  local -A reporters=()
  for name in "${!reported_addresses[@]}"; do
    for ip in ${reported_addresses[$name]}; do
      reporters[$ip]+=" $name"
    done
  done
  ((${#reporters[@]} > 0)) || return 0

  mapfile -t places < <(printf %s "${sockets_of[@]}" | awk '$3 ~ /^local:/ { print $3 }' | sort -u)
  for ip in $(printf '%s\n' "${!reporters[@]}" | sort); do
    program=iptables
    if [[ $ip == *:* ]]; then
      program=ip6tables
    fi
    echo "$program/mangle -A $chain -d $ip -m mark ! --mark $reported_mark/$reported_mark -g $chain-DENY"
    [[ $program == iptables ]] || continue
    for place in "${places[@]}"; do
      are_all_at "${reporters[$ip]}" "$place" || continue
      place_chain "$place"
      echo "ebtables/nat -A $REPLY -p IPv4 --ip-dst $ip -j mark --mark-or $reported_mark --mark-target CONTINUE"
    done
  done
}

# are_all_at HOSTS PLACE: one host is not enough, because it could open its ports on an address of another one.
are_all_at() {
  local name
  for name in $1; do
    is_host_at "$name" "$2" || return 1
  done
}

# print_examination PROGRAM ICMP CHAIN: prints the rules that find the connections without a reference on this host.
print_examination() {
  local program=$1 icmp=$2 chain=$3 rule
  local -a rules=(
    "-m conntrack --ctstate ESTABLISHED,RELATED,INVALID -j RETURN"
    "-p tcp ! --syn -j RETURN" # conntrack does not know a connection that is older than the isolation
    "-p $icmp -j RETURN"
    "-m mark --mark $allowed_mark/$allowed_mark -j RETURN"
    "-m mark --mark $local_mark/$local_mark -m addrtype --dst-type LOCAL -j RETURN"
    "-m mark --mark $local_mark/$local_mark -m conntrack --ctstate DNAT -j RETURN"
    "-m addrtype --dst-type LOCAL -g $chain-DENY"
    "-m pkttype ! --pkt-type unicast -g $chain-DENY"
    "-m conntrack --ctstate DNAT -g $chain-DENY"
    "-o br-herd-+ -g $chain-DENY"
  )
  printf '%s\n' "$program/mangle -I "{INPUT,FORWARD}" -j HERD-ISO"
  for rule in "${rules[@]}"; do
    echo "$program/mangle -A $chain $rule"
  done
}

# print_translation_guard CHAIN: keeps a forbidden packet from being translated. The client would ignore the reset from
# the new destination, and a virtual IP address would lead a packet with `local_mark` to another host.
print_translation_guard() {
  local chain=$1 block
  printf 'iptables/nat %s\n' '-I PREROUTING -j HERD-ISO' \
    "-A $chain -m mark --mark $allowed_mark/$allowed_mark -j RETURN" \
    "-A $chain -m mark --mark $local_mark/$local_mark -m addrtype --dst-type LOCAL -j RETURN" \
    "-A $chain -m addrtype --dst-type LOCAL -j ACCEPT"
  for block in "${isolated_blocks[@]}"; do
    echo "iptables/nat -A $chain -d $block -j ACCEPT"
  done
}

# print_refusal PROGRAM CHAIN: only the table `filter` can reject a packet, but another rule there may accept it first.
# The table `security` comes last, and then drops it.
print_refusal() {
  local program=$1 chain=$2 is_refused="-m mark --mark $refused_mark/$refused_mark"
  printf '%s\n' "$program/mangle -A $chain -j MARK --or-mark $refused_mark" \
    "$program/filter -I "{INPUT,FORWARD,DOCKER-USER}" -j HERD-ISO" \
    "$program/filter -A HERD-ISO $is_refused -p tcp -j REJECT --reject-with tcp-reset" \
    "$program/filter -A HERD-ISO $is_refused -j REJECT" \
    "$program/security -I "{INPUT,FORWARD}" -j HERD-ISO" \
    "$program/security -A HERD-ISO $is_refused -j DROP"
}

# Tests whether prepare.sh has switched the isolation on.
is_host_isolated() {
  local file=$firewall_directory/$first_name.isolation.host.rules
  [[ -e $file && $(<"$file") != "$guard_only_line"* ]]
}

# exempt_service SERVICE: suspends the isolation on this host until the service is deployed with it.
exempt_service() {
  local rules
  isolation_chain
  rules=$(printf '%s\n' {iptables/{mangle,nat},ip6tables/mangle}" -I $REPLY -j RETURN" \
    {iptables,ip6tables}"/mangle -I $REPLY-API -i br-herd-+ -j RETURN")
  with_network_lock set_rules "$first_name.$1.exempt" "$rules"
}

# exempt_predecessor SERVICE: suspends the rules of guard.sh on all bridges until the service is deployed, because a
# container that it has yet to adopt may be a member of an ensemble, or its client.
exempt_predecessor() {
  local rules
  isolation_chain
  rules=$(printf '%s\n' {iptables,ip6tables}"/mangle -I $REPLY-API -j RETURN")
  with_network_lock set_rules "$first_name.$1.exempt" "$rules"
}

# Prints the services that suspend the isolation.
print_exempt_services() {
  local file
  for file in "$firewall_directory/$first_name".*.exempt.rules; do
    [[ -e $file ]] || continue
    file=${file%.exempt.rules}
    echo "${file##*.}"
  done
}

# --- The rules of a service ---

# print_access_rules SERVICE: prints the contents of SERVICE.access.rules.
print_access_rules() {
  local name=$1 prefix entry grants
  mac_prefix_of "$name"
  prefix=$REPLY
  isolate_network "herd-$first_name"
  for entry in ${client_networks[$name]-}; do
    isolate_network "herd-${first_name}_${entry/:/_}"
  done
  grants=$(
    echo "ebtables/nat -A HERD-ISO -s $prefix:00:00/$service_mask -j HERD-ISO-${prefix//:/}"
    print_grants "$name" "HERD-ISO-${prefix//:/}"
  )
  echo "$grants"
  if [[ $isolation_mode != off ]]; then
    print_recorders "$prefix:00:00" "$(sha256sum <<<"$grants")"
  fi
}

# print_grants SERVICE CHAIN: prints the rules that mark the packets which a service may send. Docker has not translated
# their destination yet.
print_grants() {
  local name=$1 chain=$2 target protocol each ports place match mark
  local -a targets
  read -r -a targets <<<"${client_access[$name]-}"
  for target in "${targets[@]}"; do
    while read -r protocol ports place; do
      mark=$allowed_mark
      case $place in
        container:*)
          mac_prefix_of "${place#*:}"
          match=" -d $REPLY:00:00/$service_mask"
          ;;
        local:*)
          print_place_jumps "$chain" "$protocol" "$ports" "$place"
          is_host_at "$host" "$place" || continue
          match='' mark=$local_mark
          ;;
        *) match=" --ip-dst $place" ;;
      esac
      for each in ${protocol/any/tcp udp}; do
        echo "ebtables/nat -A $chain -p IPv4$match --ip-proto $each --ip-dport $ports" \
          "-j mark --mark-or $mark --mark-target CONTINUE"
      done
    done < <(printf %s "${sockets_of[$target]-}")
  done
}

# print_place_jumps CHAIN PROTOCOL PORTS PLACE: prints the rules that lead to the `place_chain`.
print_place_jumps() {
  local chain=$1 protocol=$2 ports=$3 each
  [[ $isolation_mode != off ]] || return 0 # the hosts report no addresses
  place_chain "$4"
  for each in ${protocol/any/tcp udp}; do
    echo "ebtables/nat -A $chain -p IPv4 --ip-proto $each --ip-dport $ports -j $REPLY"
  done
}

# print_recorders MAC DIGEST: prints the rules that record a container's connections without a reference for 25 hours.
# The table of a `hashlimit` match is the only such record that needs no further program. It is named after the DIGEST
# of the grants, so that a new reference empties it. A full table would drop packets, which the `limit` rules out.
print_recorders() {
  local mac=$1 digest=$2 protocol
  isolation_chain
  for protocol in tcp udp; do
    echo "iptables/mangle -A $REPLY-DENY -p $protocol -m mac --mac-source $mac -m limit --limit 1/s --limit-burst 100" \
      "-m hashlimit --hashlimit-name herd-${digest:0:16}-$protocol --hashlimit-mode dstip,dstport" \
      "--hashlimit-upto 1/s --hashlimit-htable-expire 90000000 --hashlimit-htable-gcinterval 60000" \
      "--hashlimit-htable-size 256 --hashlimit-htable-max 131072"
  done
}
