# shellcheck shell=bash
# The table of Docker networks.
import docker/containers

declare -gA network_named=() # the ID of each network that has been found

# network_id_of NAME: returns the ID of a network in REPLY. Fails if there is no such network.
network_id_of() {
  local name=$1 id
  if [[ -z ${network_named[$name]-} ]]; then
    id=$(exec docker network inspect --format '{{.Id}}' "$name" 2>/dev/null) || return 1
    network_named[$name]=$id
  fi
  REPLY=${network_named[$name]}
}

forget_networks() { network_named=(); }

# learn_networks_of ID...: adds the networks of those inspected containers that are running. That needs no call, because
# Docker cannot remove a network while a container runs on it.
learn_networks_of() {
  local id entry
  for id in "$@"; do
    [[ ${container[$id.state]} == running ]] || continue
    for entry in ${container[$id.networks]-}; do
      network_named[${entry%=*}]=${entry#*=}
    done
  done
}

# is_on_network ID NAME: tests whether an inspected container is on a network. `docker network prune` deletes a network
# whose containers are all stopped, and they then refer to an ID that no longer exists. A container that has never run
# has no IDs.
is_on_network() {
  local joined=${container[$1.networks]} name=$2
  network_id_of "$name" && [[ $joined == *" $name=$REPLY "* || $joined == *" $name= "* ]]
}

# print_bridge_option NAME: prints an option of Docker's default bridge, such as `driver.mtu`.
print_bridge_option() { docker network inspect --format "{{index .Options \"com.docker.network.$1\"}}" bridge; }

# Prints the host's address on the default bridge. Docker 20.10 records it as the gateway only after its second start.
print_bridge_address() {
  local gateway
  gateway=$(docker network inspect --format '{{(index .IPAM.Config 0).Gateway}}' bridge)
  if [[ $gateway != *[.:]* ]]; then # Docker 29 prints an empty address as `invalid IP`
    gateway=''
    read -r _ _ _ gateway _ < <(ip -4 -o address show dev "$(print_bridge_option bridge.name)")
  fi
  [[ -n $gateway ]] && echo "${gateway%/*}"
}
