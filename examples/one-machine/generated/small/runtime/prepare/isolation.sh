# shellcheck shell=bash
# Switching the isolation of containers on and off, and giving the running ones the access that they gain.
#
# A deployment prepares all hosts before it updates a service. So the members of an ensemble can reach a new one at
# once, and a proxy can check a new route. A service loses access only when its own script has replaced the container.
import common/files common/messages common/project common/this_host
import host/firewall host/isolation host/ownership host/records prepare/steps

prepare_isolation() {
  if [[ -n $is_isolated ]]; then
    load_isolation
    grant_new_access && isolate_host
  else
    lift_isolation
  fi || die "$failed" "failed to load the firewall rules of the isolation"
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
  rules=$(print_host_isolation)
  if has_contents "$file" "$rules" && firewall_is_active; then
    return 0
  fi
  begin_change "update in place: isolation: $isolation_mode" || return 0

  if ! is_host_isolated; then
    exempt_deployed_services || return
  fi
  with_network_lock replace_rules "$name" "$rules"
}

# The rules cannot tell the containers apart that were created before the isolation.
exempt_deployed_services() {
  local name
  for name in "${!client_hosts[@]}"; do
    [[ " ${client_hosts[$name]} " == *" $host "* ]] || continue
    if has_claim "$deployment" "$name" && [[ ! -e $firewall_directory/$first_name.$name.access.rules ]]; then
      exempt_service "$name" || return
    fi
  done
}

lift_isolation() {
  local prefix=$firewall_directory/$first_name
  if is_host_isolated && begin_change "update in place: isolation: off"; then
    with_network_lock drop_rules "$prefix".isolation.host.rules* "$prefix".*.exempt.rules
  fi
}
