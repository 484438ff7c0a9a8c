# shellcheck shell=bash
# --- Identifying this host ---

host=''
address=''

# Sets `host` from HERD_HOST or the host name, and loads its per-host variables.
find_host() {
  host=${HERD_HOST:-$(hostname -s)}
  host=${host,,}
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
  while read -r _ _ family found _; do
    if [[ $family == inet* ]]; then
      addresses+=("${found%%/*}")
    fi
  done < <(ip -o addr show)
  [[ " ${addresses[*]} " == *" $1 "* ]]
}
