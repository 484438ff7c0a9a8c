# shellcheck shell=bash
# The service's part in the isolation of containers: the MAC addresses by which the firewall knows its containers, and
# its rules. See host/isolation.sh.
import common/files common/messages docker/client docker/containers docker/networks host/firewall host/isolation
import host/ownership service/container/changes service/container/definition service/container/settings

# --- Containers ---

# identity_flags ARRAY_NAME own|surge|temporary [NUMBER]: appends the flags that give a container a MAC address of the
# service on each of its networks. Containers that can run at the same time need different ones. NUMBER is the result of
# next_surge_number.
identity_flags() {
  local -n identified=$1
  local number='' mac i flag option aliases=''
  [[ -n $is_isolated ]] || return 0
  case $2 in
    own) number=0 ;;
    surge) number=$3 ;;
  esac
  mac_address_of "$service" ${number:+"$number"}
  mac=$REPLY
  for flag in "${flags[@]}"; do
    if [[ $2 == own && $flag == --network-alias=* ]]; then
      aliases+=,alias=${flag#*=}
    fi
  done

  for i in "${!networks[@]}"; do
    option=mac-address=$mac
    if [[ ${networks[i]} == external:* ]]; then
      option='' # such a network may span the hosts, which would all use this address
    fi
    if ((i == 0)); then
      identified+=(${option:+"--$option"})
    else # `docker network connect` cannot set the address
      identified+=("--network=name=${joined_networks[i]}${option:+,$option}$aliases")
    fi
  done
}

# Exits if another service on this host has the same MAC addresses. The compiler cannot know one of another deployment,
# or one that has left the source.
require_own_identity() {
  local file jump
  [[ -n $is_isolated ]] || return 0
  mac_prefix_of "$service"
  jump="-s $REPLY:00:00/$service_mask -j "
  while IFS= read -r file; do
    file=${file##*/}
    [[ ${file%.access.rules*} == "$first_name.$service" ]] ||
      die "$could_not_run" "the firewall cannot distinguish $service from ${file%.access.rules*}, because both names" \
        "give the same MAC address; rename $service. Nothing was changed"
  done < <(grep -lsF -- "$jump" "$firewall_directory"/*.access.rules*)
}

# Exits if the firewall could not identify a new container by those flags.
require_identity_support() {
  local REPLY
  [[ -n $is_isolated ]] || return 0
  require_own_identity
  if ((${#networks[@]} > 1)) && require_engine_field Version && is_older "$REPLY" 25; then
    die "$could_not_run" "to be identified by the firewall, a container on several networks needs Docker 25, but" \
      "this host has $REPLY; nothing was changed"
  fi
  require_mac_addresses
}

# helper_flags ARRAY_NAME: appends the flags for a temporary container that does not get those of the service.
helper_flags() {
  local -n helper=$1
  [[ -n $is_isolated ]] || return 0
  require_mac_addresses
  identity_flags "$1" temporary
  helper+=(--cap-drop=NET_RAW)
}

# has_identity ID: tests whether an inspected container is still on all networks where it needs its MAC address.
has_identity() {
  local network
  [[ -n $is_isolated ]] || return 0
  for network in "${joined_networks[@]}"; do
    is_on_network "$1" "$network" || return 1
  done
}

# announce_container ID: makes a container that has just started send its MAC addresses to its neighbors, which may know
# its IP addresses under others. Docker does that only since version 28; before, it derived the one from the other.
announce_container() {
  local id=$1
  # Even a container without an identity may get the IP address of one that had it.
  [[ -z $job ]] && compgen -G "$firewall_directory/$first_name.*.access.rules*" >/dev/null || return 0
  if reinspect_container "$id" && [[ -n ${container[$id.ip]-} && ${container[$id.pid]} != 0 ]]; then
    # shellcheck disable=SC2016 # the inner shell expands these
    nsenter --target "${container[$id.pid]}" --net sh -c 'echo 1 >/proc/sys/net/ipv4/conf/all/arp_notify
      ip -brief link show type veth | while read -r name _ mac _; do
        ip link set dev "${name%@*}" address "$mac"
      done' 2>/dev/null || true # it may have exited
  fi
  forget_details "$id"
}

# --- Rules ---

# Returns in REPLY the rules for the connections that the service may open.
find_service_access() {
  REPLY=''
  [[ -n $is_isolated ]] || return 0
  REPLY=$(load_isolation && print_access_rules "$service")
}

# Loads the rules that a new container needs. Those of the previous one stay in effect until commit_access.
prepare_access() {
  local name=$first_name.$service.access rules
  require_own_identity
  if [[ -z $is_isolated && " ${networks[*]}" =~ \ (default|own:|internal:) ]] && is_host_isolated; then
    exempt_service "$service" || return # a deployment that switched the isolation on is rolling this service back
  fi
  find_service_access || return
  rules=$REPLY
  if [[ -n $rules || -e $firewall_directory/$name.rules ]]; then
    with_network_lock set_rules "$name" "$rules"
  fi
}

# stale_access_files ARRAY_NAME: fills an array with the existing rules that only a previous container needs.
stale_access_files() {
  local -n stale=$1
  local prefix=$firewall_directory/$first_name.$service
  stale=()
  if [[ -e $prefix.access.rules.old ]]; then
    stale+=("$prefix.access.rules.old")
  fi
  if [[ -e $prefix.exempt.rules && (-n $is_isolated || ${#networks[@]} == 0) ]]; then
    stale+=("$prefix.exempt.rules")
  fi
}

# Unloads those rules, once that container cannot start again. They stay if this script is older than a move, because
# they then open the new address.
commit_access() {
  local -a files
  ((${#moved_names[@]} == 0)) || return 0
  stale_access_files files
  if ((${#files[@]} > 0)); then
    with_network_lock drop_rules "${files[@]}"
  fi
}

# Tests whether the service's rules on this host are the desired ones, and no others.
has_current_access() {
  local -a files
  stale_access_files files
  ((${#files[@]} == 0)) || return 1
  find_service_access && has_contents "$firewall_directory/$first_name.$service.access.rules" "$REPLY"
}

# Adds to `changes` whether they differ.
find_access_drift() { has_current_access || add_change "isolation: rules missing or changed -> loaded"; }
