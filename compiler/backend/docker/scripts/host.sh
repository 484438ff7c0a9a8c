# shellcheck shell=bash
# --- The address of this host ---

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

# --- The /etc/hosts of containers; see names.sh ---

readonly names_root=/var/lib/herd/hosts host_names_marker='# The rest is the /etc/hosts of the host.'

# overwrite FILE TEXT: changes a file that a container has mounted. It is written at once, and is never empty.
overwrite() {
  local text=$2$'\n' size
  size=$(stat --format=%s -- "$1" 2>/dev/null) || size=0
  printf '%-*s' "$size" "$text" | dd of="$1" bs=16M iflag=fullblock conv=notrunc,fsync status=none &&
    truncate --size="${#text}" -- "$1"
}

# Prints a file without the part that comes from the host.
own_names() { sed "\\|^$host_names_marker|,\$d" -- "$1"; } # FILE

with_host_names() { printf '%s\n' "$1" "$host_names_marker" "$(cat /etc/hosts)"; } # TEXT
