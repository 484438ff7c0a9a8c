# shellcheck shell=bash
# Installing WireGuard, the host's key and the units of the tunnel. A new tunnel only listens. It carries traffic once a
# deployment has exchanged the keys of all hosts. deploy/encryption.sh does that, and also switches the tunnel off.
import common/blocks common/cluster_hosts common/files common/messages common/paths common/project common/this_host
import encryption/files encryption/stages host/firewall prepare/boot prepare/packages prepare/steps

is_encrypted='' # set by the script

# prepare_encryption GROUP
prepare_encryption() {
  local settings
  [[ -n $is_encrypted ]] || return 0
  source_generated "machines/$1/encryption.conf"
  settings=$(grep -vE '^(#|$)' "$generated_directory/machines/$1/encryption.conf")
  require_ssh_exception
  require_same_link
  require_no_peer_as_router
  require_tunnel_in_firewall
  install_wireguard
  prepare_key
  prepare_tunnel_units
  prepare_tunnel "$settings" || die "$failed" "failed to start the tunnel; see the error above"
  if [[ -z ${HERD_RELEASE-} && $tunnel_stage != enforced ]]; then # otherwise this is a part of a deployment
    manual_step "run \`herdc deploy\` or the playbook; traffic is not encrypted until they have exchanged the keys"
  fi
}

# Exits unless a port of sshd is reachable outside the tunnel. The compiler makes an exception only for the SSH port in
# the source, and does not know one that is set in the user's SSH configuration.
require_ssh_exception() {
  local port entry
  local -a ports words
  mapfile -t ports < <(PATH=$PATH:/usr/sbin sshd -T 2>/dev/null | sed -n 's/^listenaddress .*://p')
  for port in "${ports[@]}"; do
    for entry in "${cleartext_servers[@]}"; do
      read -r -a words <<<"$entry"
      if [[ $entry == "tcp $port:$port "* ]] && is_in_blocks "$address" "${words[@]:2}"; then
        return 0
      fi
    done
  done
  ((${#ports[@]} == 0)) || die "$could_not_run" "sshd listens on port ${ports[0]}, which would depend on the tunnel;" \
    "set \`ssh { port = ${ports[0]} }\` for this host"
}

require_same_link() {
  local present_address present_port
  is_tunnel_shared || return 0
  read -r present_address present_port _ <"$tunnel_directory/link"
  [[ $present_address:$present_port == "$address:$tunnel_port" ]] ||
    die "$could_not_run" "another deployment has its tunnel on $present_address:$present_port; use the same"
}

# WireGuard accepts only a peer's own packets, and not those that it forwards.
require_no_peer_as_router() {
  local router
  for router in $(ip -4 route show | grep -oE 'via [0-9.]+' | cut -c 5- | sort -u); do
    [[ $router == "$address" || " ${host_address[*]} " != *" $router "* ]] ||
      die "$could_not_run" "this host routes through $router, a host of the cluster, which \`encryption\` would prevent"
  done
}

# The user's firewall may admit the other hosts by the interface of the link. Their traffic will arrive on another one.
require_tunnel_in_firewall() {
  local link rules
  tunnel_file stage
  [[ $(print_files "$REPLY") != @(routed|enforced) ]] || return 0
  link=$(ip -o -4 address show to "$address/32" | awk -v own="$tunnel_interface" '$2 != own { print $2; exit }')
  rules=$(print_admitting_rules) || return 0
  if grep -qE -- "(-[io] $link |ifname .*\"$link\")" <<<"$rules" && [[ $rules != *"$tunnel_interface"* ]]; then
    die "$could_not_run" "the firewall has rules for $link, but none for $tunnel_interface, which will carry the" \
      "traffic of the other hosts. Add those that it needs. With ufw: ufw allow in on $tunnel_interface"
  fi
}

# Prints the rules of other programs that may accept a packet. Fails if there are none.
print_admitting_rules() {
  {
    iptables --wait -t filter -S || true
    nft list ruleset || true
  } 2>/dev/null | grep -v HERD- | grep -iE 'accept|goto|jump'
}

install_wireguard() {
  local package
  local -a missing=()
  command -v wg >/dev/null || missing+=(wireguard-tools)
  command -v conntrack >/dev/null || missing+=(conntrack)
  command -v wireguard-go >/dev/null || has_kernel_wireguard || missing+=(wireguard-go)
  for package in "${missing[@]}"; do
    if begin_change "add: the package $package"; then
      install_package "$package" || die "$failed" "failed to install $package; see the error above"
    fi
  done
}

# Creates an interface in a temporary network namespace, so that nothing changes. Only root can; other users assume yes.
has_kernel_wireguard() { ((EUID != 0)) || unshare --net ip link add probe type wireguard 2>/dev/null; }

prepare_key() {
  local file=$private_key generation_file=$tunnel_directory/generation
  if [[ ! -e $private_key ]]; then
    begin_change "add: the private key of WireGuard" || return 0
  elif ((key_generation > $(print_files "$generation_file") + 0)); then
    require_no_foreign_peer
    begin_change "update in place: a new private key, for generation $key_generation" || return 0
    file=$private_key.next
  else
    return 0
  fi
  { create_key "$file" && write_durably "$generation_file" 0644 "$key_generation"; } ||
    die "$failed" "failed to create $file"
}

# A host that only another deployment has would not receive the new key.
require_no_foreign_peer() {
  local name peer
  while read -r name peer; do
    [[ -z $peer || " ${host_address[*]} " == *" $peer "* ]] ||
      die "$could_not_run" "cannot change the key, because another deployment shares the tunnel, and also has $name"
  done < <(print_foreign_peers)
}

prepare_tunnel_units() {
  if ! has_systemd; then
    if [[ ! -e $tunnel_program ]]; then
      log "systemd is not running; at boot, run $firewall_directory/load before the network starts, and" \
        "\`$tunnel_program start\` afterwards"
    fi
    return 0
  fi
  install_unit "$early_firewall_unit" "$(print_early_firewall_unit)" || true
  install_unit "$tunnel_unit" "$(print_tunnel_unit)" || true
  enable_unit "$early_firewall_unit"
  enable_unit "$tunnel_unit"
}

# It follows the other firewalls, which may flush all rules when they start.
print_early_firewall_unit() {
  cat <<END
# Installed by prepare.sh of herdc. Do not edit.
[Unit]
Description=Firewall rules of herdc, before the network starts
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target shutdown.target
After=local-fs.target nftables.service netfilter-persistent.service ufw.service
Conflicts=shutdown.target

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=$firewall_directory/load

[Install]
WantedBy=sysinit.target
END
}

# The kernel's WireGuard leaves no process. wireguard-go leaves one, which is restarted if it crashes.
print_tunnel_unit() {
  cat <<END
# Installed by prepare.sh of herdc. Do not edit.
[Unit]
Description=WireGuard tunnel to the other hosts of herdc's clusters
Wants=network-online.target
After=network-online.target $early_firewall_unit
Before=docker.service mesos-agent.service mesos-slave.service nomad.service
StartLimitIntervalSec=0

[Service]
Type=forking
RemainAfterExit=yes
ExecStart=$tunnel_program start
ExecStopPost=$tunnel_program stop
Restart=on-failure
RestartSec=2

[Install]
WantedBy=multi-user.target
END
}

# Prints the lines of the .peers file. A retired host stays until a deployment revokes its key, because it may still
# have to hand its work over.
print_wanted_peers() {
  local name
  {
    for name in "${cluster_hosts[@]}"; do
      echo "$name ${host_address[$name]}"
    done
    tunnel_file peers
    print_files "$REPLY" | awk -v retired=" ${retired_addresses[*]} " 'index(retired, " " $2 " ")'
  } | awk -v own="$address" 'NF && !seen[$1]++ && !seen[$2]++ && $2 != own' | sort
}

# Tests whether WireGuard has the key of an address that is a peer of no deployment.
has_stray_key() {
  [[ -n $(awk 'FILENAME ~ /peers$/ { is_peer[$2]; next } NF && !($1 in is_peer)' \
    "$tunnel_directory"/{*.peers,public.keys}) ]]
}

# prepare_tunnel SETTINGS
prepare_tunnel() {
  local settings=$1 link="$address $tunnel_port${tunnel_mtu:+ $tunnel_mtu}" prefix peers
  tunnel_file ''
  prefix=$REPLY
  peers=$(print_wanted_peers)
  if ! read_tunnel; then
    begin_change "add: the tunnel, on UDP port $tunnel_port" || return 0
  elif ! has_contents "${prefix}peers" "$peers" || has_stray_key; then
    begin_change "update in place: the peers of the tunnel" || return 0
  elif ! has_contents "${prefix}conf" "$settings"; then
    begin_change "update in place: the settings of the tunnel" || return 0
  elif [[ $tunnel_address != "$address" ]] || ! is_tunnel_current; then
    begin_change "update in place: start the tunnel, and load its routes and rules" || return 0
  else
    return 0
  fi

  write_durably "$tunnel_directory/link" 0644 "$link" &&
    write_durably "${prefix}conf" 0644 "$settings" &&
    store_peers "$peers" &&
    write_durably "${prefix}stage" 0644 "${tunnel_stage:-listening}" &&
    read_tunnel &&
    apply_tunnel
}
