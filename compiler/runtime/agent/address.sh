# shellcheck shell=bash
# --- The address of an agent ---

host_index=0
host_flags=()
ip=''
tree=$(cd "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)

# Sets `host`, and loads its per-host variables.
find_host() {
  identify_host
  at_host "$host" || die "$could_not_run" "this script does not apply to host $host; set HERD_HOST=NAME to override the host name"
  # Two machines that act as the same host would register twice.
  if [[ -n $address ]] && ! has_address "$address"; then
    die "$could_not_run" "this machine does not have the address $address of $host"
  fi
}

has_address() {
  local family found
  while read -r _ _ family found _; do
    if [[ $family == inet* && ${found%%/*} == "$1" ]]; then
      return 0
    fi
  done < <(ip -o addr show)
  return 1
}

# Prints the source address that this host uses to reach address $1.
source_address_for() {
  local route
  route=$(ip -o route get "$1" 2>/dev/null) || return 1
  [[ $route =~ [[:space:]]src[[:space:]]([0-9a-f.:]+) ]] || return 1
  printf '%s\n' "${BASH_REMATCH[1]}"
}

# Sets `ip`, the address that the agent advertises, to the source address of the route to the masters.
find_ip() {
  local master found
  for master in "${masters[@]}"; do
    found=$(source_address_for "$master") || die "$could_not_run" "no route from this host to the master at $master"
    case $found in
      127.* | ::1) die "$could_not_run" "the master at $master is reached from the loopback address $found, which no other machine can use" ;;
    esac
    [[ -z $ip || $ip == "$found" ]] ||
      die "$could_not_run" "the masters are reached from different addresses of this host, $ip and $found"
    ip=$found
  done
  [[ -z $address || $ip == "$address" ]] ||
    die "$could_not_run" "the masters are reached from $ip, but $host is declared with address $address"
}
