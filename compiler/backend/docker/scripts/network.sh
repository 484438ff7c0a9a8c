# shellcheck shell=bash
# --- Service names and restricted ports ---
#
# On the cluster's Docker network, the name of a container resolves to its address. Neither the network nor the firewall
# rules are part of a container's definition, so both change without a restart. A new container is only on that network;
# an existing one joins it and also stays on the default bridge.

cluster_network='' # name of the network; empty unless the service has a bridge network; see `identify_service`

# A service script redefines this function to call `restrict` for each port with `allow_from`.
restrictions() { return 0; }

# restrict 'ADDRESS PROTOCOL HOST_PORT CONTAINER_PORT' CLIENT...: prints the firewall rules for a port of the container.
restrict() {
  local at protocol port listen forwarded
  read -r at protocol port listen <<<"$1"
  [[ $at != 0.0.0.0 ]] || at=''
  if [[ $(flag_value network) == host ]]; then
    restrict_host_port "${at:+-d $at }-p $protocol --dport $port" "${@:2}"
    return
  fi
  allow_only "4 -A HERD-INPUT${at:+ -d $at} -p $protocol --dport $port" "${@:2}"
  # Docker has already rewritten the destination, so only conntrack knows the published port.
  forwarded="4 -A HERD-FORWARD -p $protocol -m conntrack"
  allow_only "$forwarded --ctstate DNAT${at:+ --ctorigdst $at} --ctorigdstport $port" "${@:2}"
  # Docker also accepts packets that a neighbor routes directly to the container's address.
  echo "$forwarded ! --ctstate DNAT -o docker0 ! -i docker0 --dport $listen -j DROP"
}

# Before version 28, Docker forwards packets that a neighbor routes directly to the address of a container.
cluster_rules() { echo "4 -A HERD-FORWARD -o $(cluster_bridge) ! -i $(cluster_bridge) -m conntrack ! --ctstate DNAT -j DROP"; }

service_rules_file() { printf '%s' "$firewall_dir/$first_name.$1.rules"; } # SERVICE

network_id() { docker network inspect --format '{{.Id}}' "$1" 2>/dev/null; }

create_network() {
  local mtu
  set_rules "$first_name" "$(cluster_rules)" || return
  ! network_id "$cluster_network" >/dev/null || return 0
  # dockerd applies its `mtu` setting only to the default bridge.
  mtu=$(docker network inspect --format '{{index .Options "com.docker.network.driver.mtu"}}' bridge 2>/dev/null) || true
  docker_quiet network create --label=org.herdc.cluster="$first_name" --opt=com.docker.network.bridge.name="$(cluster_bridge)" \
    ${mtu:+"--opt=com.docker.network.driver.mtu=$mtu"} "$cluster_network"
}

# Creates the network and loads the firewall rules, before any container of the service starts.
network_is_prepared=''
prepare_network() {
  local rules
  [[ -z $network_is_prepared ]] || return 0
  [[ -z $cluster_network ]] || with_network_lock create_network || die "$could_not_run" "failed to set up network $cluster_network"
  rules=$(restrictions)
  [[ -z $rules && ! -e $(service_rules_file "$service") ]] || with_network_lock set_rules "$first_name.$service" "$rules" ||
    die "$could_not_run" "failed to load the firewall rules; the container was not changed"
  network_is_prepared=yes
}

# Unloads the previous rules, once the container that they protected cannot start again.
commit_network() {
  local file
  file=$(service_rules_file "$service").old
  [[ ! -e $file ]] || with_network_lock drop_rules "$file" || die "$failed" "failed to unload the previous firewall rules"
}

# Tests whether the inspected container is on the network. `docker network prune` deletes a network whose containers are
# all stopped, and they then refer to an ID that no longer exists.
is_on_network() {
  cached network network_id "$cluster_network" &&
    [[ $live_networks == *" $cluster_network=$answer "* || $live_networks == *" $cluster_network= "* ]]
}

join_network() {
  [[ -n $cluster_network ]] && ! is_on_network || return 0
  docker network disconnect --force "$cluster_network" "$service" &>/dev/null || true
  docker_quiet network connect "$cluster_network" "$service" || die "$failed" "failed to connect $service to network $cluster_network"
}

# Adds to `changes` each difference between the desired firewall rules and those on this host.
find_firewall_drift() {
  local rules file
  rules=$(restrictions) file=$(service_rules_file "$service")
  if ! has_contents "$file" "$rules" || [[ -e $file.old ]]; then
    changes+=("allow_from: $(describe_rules "$(cat -- "$file" "$file.old" 2>/dev/null)") -> $(describe_rules "$rules")")
    return
  fi
  if [[ -n $cluster_network ]] && cached network network_id "$cluster_network"; then
    cached rules cluster_rules && has_contents "$firewall_dir/$first_name.rules" "$answer" && firewall_is_active && return 0
  elif [[ -z $rules ]] || firewall_is_active; then
    return 0
  fi
  changes+=("firewall: rules missing or changed -> loaded")
}

# describe_rules RULES: prints "5432/tcp from 10.0.0.1/32 10.1.0.0/16; ...", or "none".
describe_rules() {
  awk '$1 == 4 && $3 == "HERD-INPUT" {
      for (i = 4; i < NF; ++i) value[$i] = $(i + 1)
      if ($(NF - 3) == "-s") clients = clients " " value["-s"]
      if ($NF == "DROP") { text = text separator value["--dport"] "/" value["-p"] " from" clients; separator = "; "; clients = "" }
    }
    END { print text == "" ? "none" : text }' <<<"$1"
}

find_network_drift() {
  [[ -z $cluster_network ]] || is_on_network || changes+=("network $cluster_network: none -> connected")
  find_firewall_drift
}

# release_network SERVICE: unloads the rules of a removed service, and removes the network after its last container.
release_network() {
  local file users
  file=$(service_rules_file "$1")
  [[ ! -e $file && ! -e $file.old ]] || with_network_lock drop_rules "$file" "$file.old" || return
  [[ -e $firewall_dir/$first_name.rules ]] || return 0
  users=$(docker ps --all --quiet --filter "network=herd-$first_name") || return
  [[ -z $users ]] || return 0
  ! network_id "herd-$first_name" >/dev/null || docker_quiet network rm "herd-$first_name" || return
  with_network_lock drop_rules "$firewall_dir/$first_name.rules" "$firewall_dir/$first_name.rules.old"
}
