# shellcheck shell=bash
# Switching the isolation of containers on and off, guarding the servers without authentication, and giving the running
# containers the access that they gain.
#
# A deployment prepares all hosts before it updates a service. So the members of an ensemble can reach a new one at
# once, and a proxy can check a new route. A service loses access only when its own script has replaced the container.
import common/blocks common/cluster_hosts common/files common/lists common/messages common/paths common/project
import common/this_host host/addresses host/firewall host/guard host/isolation host/ownership host/records prepare/steps

readonly max_reported_addresses=256 # of one host

# prepare_isolation [HOST=ADDRESS,...]...: each argument has all addresses that a host has now.
prepare_isolation() {
  if [[ -n $is_isolated ]]; then
    load_isolation
    require_distinct_identities
    if [[ $isolation_mode == off ]]; then
      grant_new_access && guard_host && drop_needless_exemptions
    else
      update_addresses "$@" && grant_new_access && isolate_host
    fi
  else
    lift_isolation
  fi || die "$failed" "failed to load the firewall rules of the isolation"
}

# The compiler has compared the MAC addresses only for the present name of the deployment.
require_distinct_identities() {
  local name
  local -A owner_of_prefix=()
  [[ $first_name != "$deployment" ]] || return 0
  for name in "${!client_hosts[@]}"; do
    mac_prefix_of "$name"
    [[ -z ${owner_of_prefix[$REPLY]-} ]] ||
      die "$could_not_run" "the firewall cannot distinguish $name from ${owner_of_prefix[$REPLY]}, because both" \
        "names give the same MAC address on this host; rename one"
    owner_of_prefix[$REPLY]=$name
  done
}

# update_addresses [HOST=ADDRESS,...]...: sets and stores `reported_addresses`. Any other host keeps its entry, because
# it may only be down.
update_addresses() {
  local entry name text
  local -a changed=()
  load_reported_addresses
  for entry in "$@"; do
    name=${entry%%=*}
    [[ -n ${host_group[$name]-} ]] || die "$could_not_run" "--addresses names $name, which is no host of the cluster"
    [[ $name != "$host" ]] || continue
    accept_addresses "$name" "${entry#*=}"
    if [[ $REPLY != "${reported_addresses[$name]-}" ]]; then
      changed+=("$name: ${REPLY:-none}")
    fi
    set_reported_addresses "$name" "$REPLY"
  done
  note_unknown_addresses

  text=$(print_reported_addresses)
  has_contents "${path_of[reported_addresses]}" "$text" && return 0
  join_with '; ' "${changed[@]}"
  begin_change "update in place: the further addresses of the other hosts${REPLY:+ ($REPLY)}" || return 0
  write_durably "${path_of[reported_addresses]}" 0644 "$text"
}

# accept_addresses HOST ADDRESS,...: returns in REPLY those that are valid, and that the source does not declare. The
# host is not trusted, and an error would let it block each deployment.
accept_addresses() {
  local ip
  local -a given accepted=()
  IFS=, read -r -a given <<<"$2"
  if ((${#given[@]} > max_reported_addresses)); then
    manual_step "examine $1, which reports more than $max_reported_addresses addresses; the others are not isolated"
  fi
  for ip in "${given[@]:0:max_reported_addresses}"; do
    is_unicast_address "$ip" || continue
    if [[ $ip == *:* ]] || ! is_in_blocks "$ip" "${isolated_blocks[@]}"; then
      accepted+=("$ip")
    fi
  done
  REPLY=${accepted[*]}
  if ((${#accepted[@]} > 1)); then
    REPLY=$(printf '%s\n' "${accepted[@]}" | LC_ALL=C sort -u | paste -s -d ' ')
  fi
}

# A deployment passes the addresses of all hosts that it reaches. A user who runs this script has to do that.
note_unknown_addresses() {
  local name
  local -a unknown=()
  [[ -z ${HERD_RELEASE-} ]] || return 0
  for name in "${cluster_hosts[@]}"; do
    if [[ $name != "$host" && -z ${reported_addresses[$name]+known} ]]; then
      unknown+=("$name")
    fi
  done
  ((${#unknown[@]} > 0)) || return 0
  manual_step "pass --addresses=HOST=ADDRESS,... for ${unknown[*]}, or run \`herdc deploy\` or the playbook;" \
    "until then, containers can connect to the addresses of those hosts that the source does not declare"
}

grant_new_access() {
  local name file rules
  for name in $(printf '%s\n' "${!client_hosts[@]}" | sort); do
    file=$firewall_directory/$first_name.$name.access.rules
    [[ -e $file ]] || continue
    rules=$(print_access_rules "$name")
    if ! has_contents "$file" "$rules" && begin_change "update in place: the access of $name"; then
      with_network_lock set_rules "$first_name.$name.access" "$rules" || return
    fi
  done
}

isolate_host() {
  local name=$first_name.isolation.host rules
  local file=$firewall_directory/$name.rules
  rules=$(print_host_isolation && print_guard)
  if has_contents "$file" "$rules" && firewall_is_active; then
    return 0
  fi
  begin_change "update in place: isolation: $isolation_mode" || return 0

  if ! is_host_isolated; then
    exempt_deployed_services || return
  fi
  with_network_lock replace_rules "$name" "$rules"
}

# Takes the place of isolate_host in the mode `off`. A running service may be a client of a newly guarded server.
guard_host() {
  local name=$first_name.isolation.host rules
  local file=$firewall_directory/$name.rules
  rules=$(echo "$guard_only_line" && print_guard)
  if has_contents "$file" "$rules" && firewall_is_active; then
    return 0
  fi
  begin_change "update in place: the containers that may connect to unauthenticated ports" || return 0

  rm -f -- "${path_of[reported_addresses]}"
  if ! has_contents "$file" "$rules"; then
    exempt_deployed_services || return
  fi
  with_network_lock replace_rules "$name" "$rules"
}

# In the mode `off`, only a client of a guarded server needs an identity.
drop_needless_exemptions() {
  local name
  for name in $(print_exempt_services); do
    if [[ -z ${client_hosts[$name]-} ]] && begin_change "update in place: end the exemption of $name"; then
      with_network_lock drop_rules "$firewall_directory/$first_name.$name.exempt.rules"* || return
    fi
  done
}

# The rules cannot tell the containers apart that were created before the isolation, or that await their adoption.
exempt_deployed_services() {
  local name
  for name in "${!client_hosts[@]}"; do
    [[ " ${client_hosts[$name]} " == *" $host "* ]] || continue
    [[ ! -e $firewall_directory/$first_name.$name.access.rules ]] || continue
    if has_claim "$deployment" "$name"; then
      exempt_service "$name" || return
    elif ((${#guarded[@]} > 0)) && has_foreign_containers; then
      exempt_predecessor "$name" || return
    fi
  done
}

has_foreign_containers() {
  [[ $(docker ps --quiet 2>/dev/null) != "$(docker ps --quiet --filter label=org.herdc.cluster 2>/dev/null)" ]]
}

lift_isolation() {
  local prefix=$firewall_directory/$first_name
  if [[ -e $prefix.isolation.host.rules ]] && begin_change "update in place: isolation: off"; then
    rm -f -- "${path_of[reported_addresses]}"
    with_network_lock drop_rules "$prefix".isolation.host.rules* "$prefix".*.exempt.rules*
  fi
}
