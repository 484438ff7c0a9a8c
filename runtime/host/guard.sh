# shellcheck shell=bash
# The rules that keep the containers on all bridges of this host from the servers without authentication, in every mode
# of the isolation. Only this host can do that: the server sees the address of the host.
#
# A service on the cluster's networks gets access through the marks of isolation.sh. The other containers, such as the
# tasks of a scheduler, cannot be told apart, and all get the `shared_access`.
import common/this_host host/isolation

readonly guarded_mark=0x20000000 # the packet is for the container of such a server

# Prints those rules. They see a packet before Docker translates its destination.
print_guard() {
  local chain program name
  [[ ${#guarded[@]} != 0 ]] || return 0
  isolation_chain
  chain=$REPLY
  printf '%s\n' {ebtables,iptables}'/nat -I PREROUTING -j HERD-ISO' \
    "iptables/nat -I HERD-ISO -m mark --mark $refused_mark/$refused_mark -j ACCEPT" # see print_translation_guard
  for name in "${shared_access[@]}"; do
    print_socket_rules "$name" "$chain-TASK" '-j RETURN'
  done
  for program in iptables ip6tables; do
    print_guard_entry "$chain" | sed "s|^|$program/mangle |"
    print_refusal "$program" "$chain-SHUT"
  done
  for name in "${guarded[@]}"; do
    print_socket_rules "$name" "$chain-API" "-g $chain-SHUT"
    print_container_marks "$name"
  done
}

# print_guard_entry CHAIN: prints the rules that lead the new connections of containers to CHAIN-API, and that let those
# with a reference pass.
print_guard_entry() {
  local chain=$1 services=$1-API
  if [[ $isolation_mode == off ]]; then
    services=$chain # which every exemption suspends
    echo "-A $chain -j $chain-API"
  fi
  # The name of a bridge does not show whether it has containers, or the host's own network card. Only the cluster's
  # bridges have identities: on any other, the MAC address of a service is forged.
  printf '%s\n' '-I PREROUTING -j HERD-ISO-NEW' \
    '-A HERD-ISO-NEW -m conntrack --ctstate ESTABLISHED,RELATED -j RETURN' \
    '-A HERD-ISO-NEW -p tcp ! --syn -j RETURN' \
    "-A HERD-ISO-NEW -i br-herd-+ -j $services" \
    "-A HERD-ISO-NEW ! -i br-herd-+ -m physdev --physdev-in veth+ -j $chain-TASK" \
    "-A $chain-TASK -j $chain-API" \
    "-A $chain-API -i br-herd-+ -m mark --mark $allowed_mark/$allowed_mark -j RETURN" \
    "-A $chain-API -i br-herd-+ -m mark --mark $local_mark/$local_mark -m addrtype --dst-type LOCAL -j RETURN" \
    "-A $chain-API -m mark --mark $guarded_mark/$guarded_mark -g $chain-SHUT"
}

# print_socket_rules DESTINATION CHAIN VERDICT: prints a rule for each of its sockets on the addresses of hosts.
print_socket_rules() {
  local chain=$2 verdict=$3 protocol ports place each rule
  while read -r protocol ports place; do
    for each in ${protocol/any/tcp udp}; do
      rule="mangle -A $chain -p $each --dport $ports"
      if [[ $place != *:* ]]; then
        echo "iptables/$rule -d $place $verdict"
      elif [[ $place == local:* ]] && is_host_at "$host" "$place"; then
        printf '%s\n' {iptables,ip6tables}"/$rule -m addrtype --dst-type LOCAL $verdict"
      fi
    done
  done < <(printf %s "${sockets_of[$1]-}")
}

# print_container_marks DESTINATION: prints the rules that mark the packets to its sockets in containers.
print_container_marks() {
  local protocol ports place each
  while read -r protocol ports place; do
    [[ $place == container:* ]] || continue
    mac_prefix_of "${place#*:}"
    for each in ${protocol/any/tcp udp}; do
      echo "ebtables/nat -A HERD-ISO -p IPv4 -d $REPLY:00:00/$service_mask --ip-proto $each --ip-dport $ports" \
        "-j mark --mark-or $guarded_mark --mark-target CONTINUE"
    done
  done < <(printf %s "${sockets_of[$1]-}")
}
