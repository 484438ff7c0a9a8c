# shellcheck shell=bash
# The deployment's Docker networks on this host. The cluster's network is herd-NAME, and a further one is
# herd-NAME_own_NETWORK or herd-NAME_internal_NETWORK, because Docker cannot change whether a network is internal. NAME
# is the deployment's first name on this host.
import common/files docker/client docker/networks host/firewall host/ownership

# network_rules NETWORK: returns its firewall rule in REPLY. Before version 28, Docker forwards packets that a neighbor
# routes directly to the address of a container.
network_rules() {
  bridge_of "${1#herd-}"
  REPLY="4 -A HERD-FORWARD -o $REPLY ! -i $REPLY -m conntrack ! --ctstate DNAT -j DROP"
}

# is_network_ready NETWORK: tests whether the facts of a session show that create_network has nothing to do.
is_network_ready() {
  local network=$1
  is_firewall_verified && firewall_is_active || return 1
  network_rules "$network"
  has_contents "$firewall_directory/${network#herd-}.rules" "$REPLY" && network_id_of "$network"
}

# create_network NETWORK: loads the rule of a network, and creates it if it is missing. Needs the network lock.
create_network() {
  local network=$1 mtu
  local -a create_flags=("--label=org.herdc.cluster=$first_name")
  network_rules "$network"
  set_rules "${network#herd-}" "$REPLY" || return
  if network_id_of "$network"; then
    return 0
  fi

  bridge_of "${network#herd-}"
  create_flags+=("--opt=com.docker.network.bridge.name=$REPLY")
  # dockerd applies its `mtu` setting only to the default bridge.
  if mtu=$(print_bridge_option driver.mtu 2>/dev/null) && [[ -n $mtu ]]; then
    create_flags+=("--opt=com.docker.network.driver.mtu=$mtu")
  fi
  if [[ $network == "herd-${first_name}_internal_"* ]]; then
    create_flags+=(--internal)
  fi
  docker_quiet network create "${create_flags[@]}" "$network"
}

# Removes each network that has no container left, and its rule.
remove_unused_networks() {
  local file network users
  for file in "$firewall_directory/$first_name"{,_*}.rules; do
    [[ -e $file ]] || continue
    network=${file##*/}
    network=herd-${network%.rules}
    users=$(docker ps --all --quiet --filter "network=$network") || return
    [[ -z $users ]] || continue

    if network_id_of "$network"; then
      docker_quiet network rm "$network" || return
    fi
    with_network_lock drop_rules "$file" "$file.old" || return
  done
}
