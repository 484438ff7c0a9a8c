# shellcheck shell=bash
# The firewall rules and the routes of a stage of the tunnel. All functions need read_tunnel.
#
# Routes alone do not fail closed: they stop neither a peer's cleartext, nor a process that selects the interface. So
# the chains HERD-ENC-FROM and HERD-ENC-TO see each packet from or to a peer that is outside the tunnel, and end with
# DROP. Their exceptions are inserted, and so precede the DROP of every deployment on the host.
import common/blocks encryption/files

readonly bypass_mark=0x8000000 # as in tunnel.sh

# Prints the CIDR blocks of the peers.
print_peer_blocks() {
  find_blocks "${peer_address[@]}"
  printf %s "$REPLY"
}

# Prints the contents of the .routes file.
print_tunnel_routes() {
  local entry block
  local -a words
  [[ $tunnel_stage != listening ]] || return 0
  for entry in "${cleartext_servers[@]}"; do
    read -r -a words <<<"$entry"
    for block in "${words[@]:2}"; do
      echo "bypass to $block ipproto ${words[0]} dport ${words[1]/:/-}"
    done
    if is_in_blocks "$tunnel_address" "${words[@]:2}"; then
      echo "bypass from $tunnel_address ipproto ${words[0]} sport ${words[1]/:/-}"
    fi
  done
  for block in $(print_peer_blocks); do
    echo "route $block"
  done
}

# Prints the firewall rules.
print_encryption_rules() {
  local entry
  local -a words
  printf 'iptables/mangle %s\n' '-I PREROUTING -j HERD-ENC-IN' '-I POSTROUTING -j HERD-ENC-OUT' \
    "-A HERD-ENC-OUT -o $tunnel_interface -p tcp --tcp-flags SYN,RST SYN -j TCPMSS --clamp-mss-to-pmtu"
  # The peers accept no other address from this host, such as that of a second link.
  echo 'iptables/nat -I POSTROUTING -j HERD-ENC-SNAT'
  echo "iptables/nat -A HERD-ENC-SNAT -o $tunnel_interface ! -s $tunnel_address -m addrtype --src-type LOCAL" \
    "-j SNAT --to-source $tunnel_address"
  for entry in "${cleartext_servers[@]}"; do
    read -r -a words <<<"$entry"
    print_exception "${words[@]}"
  done
  for entry in "${virtual_addresses[@]}"; do
    read -r -a words <<<"$entry"
    print_translation "${words[@]}"
  done
  if [[ $tunnel_stage == enforced ]]; then
    print_enforcement
  fi
}

print_enforcement() {
  local block
  for block in $(print_peer_blocks); do
    echo "-A HERD-ENC-IN -s $block ! -i $tunnel_interface -j HERD-ENC-FROM"
    echo "-A HERD-ENC-OUT -d $block ! -o $tunnel_interface -j HERD-ENC-TO"
    # Docker would masquerade an outsider's packet that has the address of a container, and send it through the tunnel.
    echo "-A HERD-ENC-IN -d $block -m rpfilter --invert -j DROP"
  done | sed 's|^|iptables/mangle |'
  printf 'iptables/mangle %s\n' \
    "-I HERD-ENC-FROM -d $tunnel_address -p udp --dport $tunnel_port -j RETURN" \
    "-I HERD-ENC-TO -p udp --sport $tunnel_port --dport $tunnel_port -m addrtype --src-type LOCAL -j RETURN" \
    '-A HERD-ENC-FROM -j DROP' '-A HERD-ENC-TO -j DROP'
}

# print_exception PROTOCOL PORTS BLOCK...: lets the hosts reach the ports of those in the BLOCKs outside the tunnel.
# Anyone can choose a source port, so a packet from such a port is accepted only as a reply.
print_exception() {
  local protocol=$1 ports=$2 block is_reply='-m conntrack --ctdir REPLY'
  {
    for block in "${@:3}"; do
      echo "-I HERD-ENC-TO -d $block -p $protocol --dport $ports -j RETURN"
      echo "-I HERD-ENC-FROM -s $block -p $protocol --sport $ports $is_reply --ctstate ESTABLISHED -j RETURN"
    done
    if is_in_blocks "$tunnel_address" "${@:3}"; then
      echo "-I HERD-ENC-FROM -d $tunnel_address -p $protocol --dport $ports -j RETURN"
      if [[ $protocol == udp ]]; then # a TFTP server answers from another port, which conntrack takes for a new flow
        echo "-I HERD-ENC-TO -s $tunnel_address -p udp --sport $ports -j RETURN"
      else # the server may be a container, whose packets still have its own address and port
        is_reply+=" --ctorigdst $tunnel_address --ctorigdstport $ports"
        echo "-I HERD-ENC-TO -p tcp $is_reply -j RETURN"
        echo "-A HERD-ENC-IN -p tcp $is_reply -j MARK --or-mark $bypass_mark"
      fi
    fi
  } | sed 's|^|iptables/mangle |'
}

# print_translation ADDRESS HOST_ADDRESS...: WireGuard gives an address to only one peer, and no host knows which one
# holds a virtual IP address. So the connections to it go to this host's own proxy, or else to any of the others.
print_translation() {
  local match="-d $1 -m addrtype ! --dst-type LOCAL" remaining
  shift
  if [[ " $* " == *" $tunnel_address "* ]]; then
    set -- "$tunnel_address"
  fi
  printf '%s\n' "iptables/nat -A "{PREROUTING,OUTPUT}" -j HERD-ENC" # after the isolation, which can prevent it
  for ((remaining = $#; remaining > 1; --remaining)); do
    echo "iptables/nat -A HERD-ENC $match -m statistic --mode nth --every $remaining --packet 0" \
      "-j DNAT --to-destination ${!remaining}"
  done
  echo "iptables/nat -A HERD-ENC $match -j DNAT --to-destination $1"

  # This ends the connections that were not translated: those from before, and those of a former holder.
  if [[ $tunnel_stage == enforced ]]; then
    printf '%s\n' "iptables/filter -I "{FORWARD,OUTPUT}" -j HERD-ENC" \
      "iptables/filter -A HERD-ENC $match -p tcp -m conntrack ! --ctstate DNAT -j REJECT --reject-with tcp-reset" \
      "iptables/mangle -A HERD-ENC-OUT $match -j DROP" \
      "iptables/mangle -A HERD-ENC-IN $match -m rpfilter --invert -j DROP" # as for a peer's address
  fi
}

# Prints the further rules that apply while the routes change; see connections.sh. New connections get a translation
# that does not depend on the interface, and a packet that finds none for a moment does not cause a reset.
print_transition_rules() {
  local block
  for block in $(print_peer_blocks); do
    echo "iptables/nat -A HERD-ENC-SNAT -d $block -m addrtype ! --src-type LOCAL -j SNAT --to-source $tunnel_address"
    echo "iptables/mangle -A HERD-ENC-IN -s $block -p tcp ! --syn -m conntrack --ctstate NEW,INVALID -j DROP"
  done
}
