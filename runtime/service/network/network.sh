# shellcheck shell=bash
# The networks and the firewall rules of the service.
#
# On the cluster's Docker network, the name of a container resolves to its address. The firewall rules are not part of a
# container's definition, so they change without a restart.
import common/cluster_hosts common/files common/lists common/messages docker/containers docker/networks host/firewall
import host/isolation host/networks host/ownership service/container/changes service/container/definition
import service/container/settings service/network/isolation

is_network_prepared=''

# rules_file_of NAME: returns in REPLY the file with the rules of a service, or of its surge container.
rules_file_of() { REPLY=$firewall_directory/$first_name.$1.rules; }

# restrict ADDRESS PROTOCOL HOST_PORT CONTAINER_PORT CLIENT...: prints the firewall rules for a port of the container.
# The script's `restrictions` calls this. A CLIENT is a CIDR block or `cluster`.
restrict() {
  local at=${1#0.0.0.0} protocol=$2 port=$3 listen=$4 forwarded="4 -A HERD-FORWARD -p $2 -m conntrack"
  local -a clients=("${@:5}")
  if is_listed cluster "${clients[@]}"; then
    find_cluster_blocks # so that the rules also work on a host whose /etc/hosts lacks the cluster
    clients+=("${cluster_blocks[@]/#/cluster:}")
  fi
  if [[ ${flag_value[network]-} == host ]]; then
    restrict_host_port "${at:+-d $at }-p $protocol --dport $port" "${clients[@]}"
    return
  fi

  allow_only "4 -A HERD-INPUT${at:+ -d $at} -p $protocol --dport $port" "${clients[@]}"
  # Docker has already rewritten the destination, so only conntrack knows the published port.
  allow_only "$forwarded --ctstate DNAT${at:+ --ctorigdst $at} --ctorigdstport $port" "${clients[@]}"
  # Docker also accepts packets that a neighbor routes directly to the container's address.
  echo "$forwarded ! --ctstate DNAT -o docker0 ! -i docker0 --dport $listen -j DROP"
}

# admit_own_containers FLAG...: prints the rules that let containers reach a container with these flags at the address
# of their host. Docker forwards a published port past the chain INPUT, except from the networks of that container.
admit_own_containers() {
  local port flag at network
  for port in "${host_network_ports[@]/-/:}"; do
    admit_containers "herd-$first_name" "-p ${port#*/} --dport ${port%/*}"
  done
  for flag in "$@"; do
    [[ $flag =~ ^--publish=([0-9.]*):([0-9-]+):[0-9-]+/([a-z]+)$ ]] || continue
    at=${BASH_REMATCH[1]#0.0.0.0} port="-p ${BASH_REMATCH[3]} --dport ${BASH_REMATCH[2]/-/:}"
    for network in "${joined_networks[@]}"; do
      if [[ $network == "herd-$first_name" || $network == "herd-${first_name}_own_"* ]]; then
        admit_containers "$network" "${at:+-d $at }$port"
      fi
    done
  done
}

print_service_rules() {
  if has_restrictions; then
    restrictions
  fi
  admit_own_containers "${flags[@]}"
}

# Returns the service's rules in REPLY. One with only private ports has none, and needs no subshell.
find_service_rules() {
  REPLY=''
  if has_restrictions || [[ ${#host_network_ports[@]} != 0 || " ${flags[*]}" == *' --publish='* ]]; then
    REPLY=$(print_service_rules)
  fi
}

# --- Before and after a start ---

require_external_networks() {
  local entry
  for entry in "${networks[@]}"; do
    if [[ $entry == external:* ]] && ! network_id_of "${entry#*:}"; then
      die "$could_not_run" "the external network ${entry#*:} does not exist on this host; nothing was changed." \
        "Create it, or remove \`external\` from its declaration"
    fi
  done
}

# Creates the networks and loads the firewall rules, before any container of the service starts.
prepare_network() {
  local i rules
  [[ -z $is_network_prepared ]] || return 0
  require_external_networks
  for i in "${!networks[@]}"; do
    if [[ ${networks[i]} == external:* ]] || is_network_ready "${joined_networks[i]}"; then
      continue
    fi
    with_network_lock create_network "${joined_networks[i]}" ||
      die "$could_not_run" "failed to set up network ${joined_networks[i]}"
  done

  find_service_rules
  rules=$REPLY
  rules_file_of "$service"
  if [[ -n $rules || -e $REPLY ]]; then
    with_network_lock set_rules "$first_name.$service" "$rules" ||
      die "$could_not_run" "failed to load the firewall rules; the container was not changed"
  fi
  prepare_access || die "$could_not_run" "failed to load the firewall rules; the container was not changed"
  is_network_prepared=yes
}

# Unloads the previous rules, once the container that they protected cannot start again.
commit_network() {
  rules_file_of "$service"
  if [[ -e $REPLY.old ]]; then
    with_network_lock drop_rules "$REPLY.old" || die "$failed" "failed to unload the previous firewall rules"
  fi
  commit_access || die "$failed" "failed to unload the previous firewall rules"
}

# drop_rules_of NAME: unloads the rules of a service or a surge container that has been removed.
drop_rules_of() {
  local file
  local -a files=("$firewall_directory/$first_name.$1"{,.access,.exempt}.rules{,.old})
  for file in "${files[@]}"; do
    if [[ -e $file ]]; then
      with_network_lock drop_rules "${files[@]}"
      return "$?"
    fi
  done
}

# alias_flags ARRAY_NAME FLAG...: fills an array with the flags of `docker network connect` for the aliases among FLAGs.
alias_flags() {
  local -n found_aliases=$1
  local flag
  found_aliases=()
  for flag in "${@:2}"; do
    if [[ $flag == --network-alias=* ]]; then
      found_aliases+=("--alias=${flag#*=}")
    fi
  done
}

# connect_further_networks NAME FLAG...: connects a container that was created with the FLAGs to all networks but the
# first. Before version 25, `docker create` accepts only one. An isolated container has them all from identity_flags.
connect_further_networks() {
  local name=$1 network
  local -a aliases
  [[ -z $is_isolated ]] || return 0
  alias_flags aliases "${@:2}"
  for network in "${joined_networks[@]:1}"; do
    change_container network connect "${aliases[@]}" "$network" "$name" || return
  done
}

# reconnect_networks ID: connects the service's existing container to each network that it has left or lost.
reconnect_networks() {
  local id=$1 network
  local -a aliases
  alias_flags aliases "${flags[@]}"
  for network in "${joined_networks[@]}"; do
    if ! is_on_network "$id" "$network"; then
      docker network disconnect --force "$network" "$service" &>/dev/null || true
      change_container network connect "${aliases[@]}" "$network" "$service" ||
        die "$failed" "failed to connect $service to network $network"
    fi
  done
}

# --- Drift ---

# find_network_drift ID: adds to `changes` each network that an inspected container lacks.
find_network_drift() {
  local network
  for network in "${joined_networks[@]}"; do
    if ! is_on_network "$1" "$network"; then
      add_change "network $network: none -> connected"
    fi
  done
}

# find_client_change RULES: adds to `changes` how they change `allow_from` on this host. Fails if they do not.
find_client_change() {
  local present desired
  rules_file_of "$service"
  if [[ ! -e $REPLY.old ]] && has_contents "$REPLY" "$1"; then
    return 1
  fi
  present=$(describe_rules "$(print_files "$REPLY" "$REPLY.old")")
  desired=$(describe_rules "$1")
  [[ $present != "$desired" ]] && add_change "allow_from: $present -> $desired"
}

# Adds to `changes` the differences between the desired firewall rules and those on this host.
find_firewall_drift() {
  local rules
  find_service_rules
  rules=$REPLY
  rules_file_of "$service"
  if ! has_contents "$REPLY" "$rules" || [[ -e $REPLY.old ]] || ! has_loaded_rules "$rules"; then
    find_client_change "$rules" || add_change "firewall: rules missing or changed -> loaded"
  fi
  find_access_drift
}

# has_loaded_rules RULES: tests whether the service's rules and that of the cluster's network are in effect.
has_loaded_rules() {
  local network=herd-$first_name
  if is_listed default "${networks[@]}" && network_id_of "$network"; then
    network_rules "$network"
    has_contents "$firewall_directory/$first_name.rules" "$REPLY" && firewall_is_active
  elif [[ -n $1 ]]; then
    firewall_is_active
  fi
}
