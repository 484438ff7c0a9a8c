# shellcheck shell=bash
# --- Service names and restricted ports ---
#
# On the cluster's Docker network, the name of a container resolves to its address. Neither the network nor the firewall
# rules are part of a container's definition, so both change without a restart. A new container is only on that network;
# an existing one joins it and also stays on the default bridge.

cluster_network='' # name of the network; empty unless the service is on it
networks=()        # KIND:NAME of the service's other networks, where KIND is own, internal or external
aliases=()
joined=() # Docker's names of all networks of the service

# Sets `joined`. The names depend on the deployment's first name on this host. Docker cannot change whether a network is
# internal, so that is part of the name.
name_networks() {
  local entry
  cluster_network=${cluster_network:+herd-$first_name}
  joined=(${cluster_network:+"$cluster_network"})
  for entry in "${networks[@]}"; do
    case $entry in
      external:*) joined+=("${entry#*:}") ;;
      *) joined+=("herd-${first_name}_${entry/:/_}") ;;
    esac
  done
}

is_further_network() { [[ $1 == "herd-${first_name}_"* ]]; } # NAME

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

# Prints the rules of a network. Before version 28, Docker forwards packets that a neighbor routes directly to the address
# of a container.
network_rules() { echo "4 -A HERD-FORWARD -o $(bridge_of "$1") ! -i $(bridge_of "$1") -m conntrack ! --ctstate DNAT -j DROP"; } # NAME

service_rules_file() { printf '%s' "$firewall_dir/$first_name.$1.rules"; } # SERVICE

network_id() { docker network inspect --format '{{.Id}}' "$1" 2>/dev/null; }

create_network() { # NAME
  local mtu name=${1#herd-}
  local -a options=()
  set_rules "$name" "$(network_rules "$name")" || return
  ! network_id "$1" >/dev/null || return 0
  [[ $name != "${first_name}_internal_"* ]] || options=(--internal)
  # dockerd applies its `mtu` setting only to the default bridge.
  mtu=$(docker network inspect --format '{{index .Options "com.docker.network.driver.mtu"}}' bridge 2>/dev/null) || true
  docker_quiet network create --label=org.herdc.cluster="$first_name" --opt=com.docker.network.bridge.name="$(bridge_of "$name")" \
    ${mtu:+"--opt=com.docker.network.driver.mtu=$mtu"} "${options[@]}" "$1"
}

require_external_networks() {
  local entry
  for entry in "${networks[@]}"; do
    [[ $entry != external:* ]] || network_id "${entry#*:}" >/dev/null ||
      die "$could_not_run" "the external network ${entry#*:} does not exist on this host; nothing was changed. Create it, or remove \`external\` from its declaration"
  done
}

# Creates the networks and loads the firewall rules, before any container of the service starts.
network_is_prepared=''
prepare_network() {
  local rules name
  [[ -z $network_is_prepared ]] || return 0
  require_external_networks
  for name in "${joined[@]}"; do
    [[ $name == "$cluster_network" ]] || is_further_network "$name" || continue
    with_network_lock create_network "$name" || die "$could_not_run" "failed to set up network $name"
  done
  rules=$(restrictions)
  [[ -z $rules && ! -e $(service_rules_file "$service") ]] || with_network_lock set_rules "$first_name.$service" "$rules" ||
    die "$could_not_run" "failed to load the firewall rules; the container was not changed"
  network_is_prepared=yes
}

# connect_networks CONTAINER [ALIAS...]: connects a new container, which is on the first network, to the others. Before
# version 25, `docker create` accepts only one.
connect_networks() {
  local name container=$1
  shift
  for name in "${joined[@]:1}"; do docker_quiet network connect "${@/#/--alias=}" "$name" "$container" || return; done
}

# Unloads the previous rules, once the container that they protected cannot start again.
commit_network() {
  local file
  file=$(service_rules_file "$service").old
  [[ ! -e $file ]] || with_network_lock drop_rules "$file" || die "$failed" "failed to unload the previous firewall rules"
}

# Tests whether the inspected container is on the network. `docker network prune` deletes a network whose containers are
# all stopped, and they then refer to an ID that no longer exists.
is_on_network() { # NAME
  cached "network $1" network_id "$1" && [[ $live_networks == *" $1=$answer "* || $live_networks == *" $1= "* ]]
}

join_network() {
  local name
  for name in "${joined[@]}"; do
    ! is_on_network "$name" || continue
    docker network disconnect --force "$name" "$service" &>/dev/null || true
    docker_quiet network connect "${aliases[@]/#/--alias=}" "$name" "$service" || die "$failed" "failed to connect $service to network $name"
  done
}

# Adds to `changes` each difference between the desired firewall rules and those on this host.
find_firewall_drift() {
  local rules file
  rules=$(restrictions) file=$(service_rules_file "$service")
  if ! has_contents "$file" "$rules" || [[ -e $file.old ]]; then
    changes+=("allow_from: $(describe_rules "$(cat -- "$file" "$file.old" 2>/dev/null)") -> $(describe_rules "$rules")")
    return
  fi
  if [[ -n $cluster_network ]] && cached "network $cluster_network" network_id "$cluster_network"; then
    cached rules network_rules "$first_name" && has_contents "$firewall_dir/$first_name.rules" "$answer" && firewall_is_active && return 0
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
  local name
  for name in "${joined[@]}"; do is_on_network "$name" || changes+=("network $name: none -> connected"); done
  find_firewall_drift
}

# release_network SERVICE: unloads the rules of a removed service, and removes each network after its last container.
release_network() {
  local file name users
  file=$(service_rules_file "$1")
  [[ ! -e $file && ! -e $file.old ]] || with_network_lock drop_rules "$file" "$file.old" || return
  for file in "$firewall_dir/$first_name"{,_*}.rules; do
    [[ -e $file ]] || continue
    name=${file##*/} name=herd-${name%.rules}
    users=$(docker ps --all --quiet --filter "network=$name") || return
    [[ -z $users ]] || continue
    ! network_id "$name" >/dev/null || docker_quiet network rm "$name" || return
    with_network_lock drop_rules "$file" "$file.old" || return
  done
}
