# shellcheck shell=bash
# --- Identifying this host ---

host=''
address=''
declare -a qualified_hosts # the names in `at_host` that have a domain

# Sets `host` from HERD_HOST or the host name. Completes a short name if exactly one declared host has it as its first
# label and has an address of this machine.
identify_host() {
  local name
  local -a matches=()
  host=${HERD_HOST:-$(hostname -s)}
  host=${host,,}
  ! at_host "$host" || return 0
  for name in "${qualified_hosts[@]}"; do
    if [[ ${name%%.*} == "$host" ]] && at_host "$name" && { [[ -z $address ]] || has_address "$address"; }; then
      matches+=("$name")
    fi
  done
  ((${#matches[@]} != 1)) || host=${matches[0]}
}

# Sets `host`, and loads its per-host variables.
find_host() {
  identify_host
  at_host "$host" || die "$could_not_run" "this script does not apply to host $host; set HERD_HOST=NAME to override the host name"
  case $address in
    127.* | ::1) die "$could_not_run" "host $host is declared with the loopback address $address" ;;
  esac
  # Two machines that act as the same host would cause a split brain.
  [[ -z $address ]] || has_address "$address" || die "$could_not_run" "host $host is declared with address $address, but this machine only has ${addresses[*]}"
}

# has_address ADDRESS: tests whether this machine has ADDRESS, and sets `addresses` to all of its addresses.
addresses=()
has_address() {
  local family found
  addresses=()
  cached addresses ip -o addr show || return 1
  while read -r _ _ family found _; do
    if [[ $family == inet* ]]; then
      addresses+=("${found%%/*}")
    fi
  done <<<"$answer"
  [[ " ${addresses[*]} " == *" $1 "* ]]
}
