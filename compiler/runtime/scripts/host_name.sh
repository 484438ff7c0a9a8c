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
