# shellcheck shell=bash
# The name and the address of an agent.
import agent/log agent/values common/messages common/this_host

ip='' # the address that the agent advertises

# Sets `host`, and loads its per-host variables.
find_agent_host() {
  identify_host
  at_host "$host" ||
    abort "$could_not_run" "this script does not apply to host $host; set HERD_HOST=NAME to override the host name"
  # Two machines that act as the same host would register twice.
  has_address "$address" || abort "$could_not_run" "this machine does not have the address $address of $host"
}

# source_address_for ADDRESS: prints the address of this host from which it reaches another one.
source_address_for() {
  local route
  route=$(ip -o route get "$1" 2>/dev/null) || return 1
  [[ $route =~ [[:space:]]src[[:space:]]([0-9a-f.:]+) ]] || return 1
  printf '%s\n' "${BASH_REMATCH[1]}"
}

# Sets `ip` to the source address of the route to the masters.
find_ip() {
  local master found
  for master in "${masters[@]}"; do
    found=$(source_address_for "$master") || abort "$could_not_run" "no route from this host to the master at $master"
    if [[ $found == 127.* || $found == ::1 ]]; then
      abort "$could_not_run" \
        "the master at $master is reached from the loopback address $found, which no other machine can use"
    fi
    [[ -z $ip || $ip == "$found" ]] ||
      abort "$could_not_run" "the masters are reached from different addresses of this host, $ip and $found"
    ip=$found
  done
  [[ -z $address || $ip == "$address" ]] ||
    abort "$could_not_run" "the masters are reached from $ip, but $host is declared with address $address"
}
