# shellcheck shell=bash
# --- Host names in the container ---
#
# Docker applies `--add-host` only to a new container, so one more host in the cluster would replace them all. A service
# mounts a file as /etc/hosts instead, which changes while it runs. Jobs and temporary containers use the flags.

host_entries=() # the `--add-host` flags of the definition
has_names_file=''

names_file() { printf '%s' "$names_root/${1:-$service}"; } # [SERVICE]

# Runs `definition`, and replaces the `--add-host` flags of a service with the mount.
load_definition() {
  local flag
  local -a others=()
  definition
  host_entries=() has_names_file=yes
  for flag in "${flags[@]}"; do
    case $flag, in
      --add-host=*) host_entries+=("$flag") && continue ;;
      --network=none, | --mount=*,target=/etc/hosts,* | --mount=*,target=/etc,*) has_names_file='' ;;
    esac
    others+=("$flag")
  done
  [[ -z $job ]] || has_names_file=''
  [[ -z $has_names_file ]] || flags=("${others[@]}" "--mount=type=bind,source=$names_root/$service,target=/etc/hosts,readonly")
}

# Prints the host's address on the default bridge. Docker 20.10 records it as the gateway only after its second start.
bridge_address() {
  local device gateway
  gateway=$(docker network inspect --format '{{(index .IPAM.Config 0).Gateway}}' bridge)
  if [[ -z $gateway ]]; then
    device=$(docker network inspect --format '{{index .Options "com.docker.network.bridge.name"}}' bridge)
    read -r _ _ _ gateway _ < <(ip -4 -o address show dev "$device")
  fi
  [[ -n $gateway ]] && echo "${gateway%/*}"
}

# Prints the desired file, without the part that a container with host networking gets from its host.
print_names() {
  local entry at
  echo '# Written by herdc.'
  [[ -z ${joined[*]} ]] || printf '%s\n' '127.0.0.1 localhost' '::1 localhost ip6-localhost ip6-loopback'
  for entry in "${host_entries[@]#*=}"; do
    at=${entry#*:}
    [[ $at != host-gateway ]] || at=$(bridge_address) || die "$failed" "host-gateway needs the default bridge of Docker"
    echo "$at ${entry%%:*}"
  done
}

# write_names [keep]: with `keep`, the names that are no longer needed stay, for a container that may be rolled back.
write_names() {
  local text file
  [[ -n $has_names_file ]] || return 0
  file=$(names_file) text=$(print_names)
  [[ -z ${1-} || ! -f $file ]] ||
    text=$(awk 'NR == FNR { known[$2]; print; next } !($2 in known)' <(printf '%s\n' "$text") <(own_names "$file"))
  [[ -n ${joined[*]} ]] || text=$(with_host_names "$text")
  has_contents "$file" "$text" || { install -d -m 0755 -- "$names_root" && (umask 022 && overwrite "$file" "$text"); } ||
    die "$failed" "cannot write $file"
}

# Adds the differences from the desired names to `changes`.
find_names_drift() {
  local before='' after
  [[ -n $has_names_file ]] || return 0
  [[ ! -f $(names_file) ]] || before=$(own_names "$(names_file)")
  after=$(print_names)
  [[ $before != "$after" ]] || return 0
  changes+=("/etc/hosts: $(comm -3 <(sort <<<"$before") <(sort <<<"$after") | sed '/^$/d; s/^\t/+/; t; s/^/-/' | paste -sd , - | sed 's/,/, /g')")
}

# Lets a member of an ensemble resolve the declared members, even if its own script has not run yet.
add_member_names() {
  local member
  [[ -n ${joined[*]} && -f $(names_file) ]] || return 0
  mapfile -t host_entries < <(for member in "${hosts[@]}"; do at_host "$member" && echo "--add-host=$member:$address"; done)
  has_names_file=yes write_names keep
}

# Sets `host_entries` from the file of a service whose script is gone.
read_host_entries() { # SERVICE
  [[ ! -f $(names_file "$1") ]] ||
    mapfile -t host_entries < <(own_names "$(names_file "$1")" | awk '$1 ~ /^[0-9.]+$/ && $2 != "localhost" { print "--add-host=" $2 ":" $1 }')
}
