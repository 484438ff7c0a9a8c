# shellcheck shell=bash
# The host names that the service's container resolves.
#
# Docker applies `--add-host` only to a new container, so one more host in the cluster would replace them all. A service
# mounts a file as /etc/hosts instead, which changes while it runs. Jobs and temporary containers use the flags.
import common/files common/lists common/messages common/paths docker/networks host/names service/container/changes
import service/container/definition service/container/settings

# names_text NAME:[ADDRESS]...: returns the contents of the file in REPLY, without the part that a container with host
# networking gets from its host. A name without an address gets no line.
names_text() {
  local entry at text='# Written by herdc.'
  if ((${#joined_networks[@]} > 0)); then
    text+=$'\n127.0.0.1 localhost\n::1 localhost ip6-localhost ip6-loopback'
  fi
  for entry in "$@"; do
    at=${entry#*:}
    [[ -n $at ]] || continue
    if [[ $at == host-gateway ]]; then
      at=$(print_bridge_address) || die "$failed" "host-gateway needs the default bridge of Docker"
    fi
    text+=$'\n'"$at ${entry%%:*}"
  done
  REPLY=$text
}

# write_names keep|replace: updates the file, if the service has one. With `keep`, the names that are no longer needed
# stay, for a container that may be rolled back. The old address of a linked service never stays: it would hide the
# container of a service that has moved to this host.
write_names() {
  if [[ -n $has_names_file ]]; then
    write_names_file "$1" "${host_entries[@]}" "${linked_services[@]/%/:}"
  fi
}

# write_names_file keep|replace NAME:[ADDRESS]...
write_names_file() {
  local others=$1 file=${path_of[names]/<service>/$service} text line
  shift
  names_text "$@"
  text=$REPLY
  if [[ $others == keep && -f $file ]]; then
    own_names "$file"
    while IFS= read -r line; do
      if [[ $'\n'$text$'\n' != *$'\n'"$line"$'\n'* ]] && ! is_listed "${line#* }" "${@%%:*}"; then
        text+=$'\n'$line
      fi
    done <<<"$REPLY"
  fi
  if ((${#joined_networks[@]} == 0)); then
    text=$(with_host_names "$text")
  fi

  if ! has_contents "$file" "$text" || ! is_names_copy_intact "$service"; then
    set_names "$service" "$text" || die "$failed" "cannot write $file"
  fi
}

# Tests whether a container has changed its /etc/hosts.
has_added_names() {
  [[ -n $has_names_file && -f ${path_of[names]/<service>/$service} ]] && ! is_names_copy_unchanged "$service"
}

# Removes what an earlier process has written to its /etc/hosts, as Docker does before each start.
reset_names_copy() {
  if has_added_names; then
    write_names_copy "$service" "$(<"${path_of[names]/<service>/$service}")" ||
      log_error "cannot write to ${path_of[mounted_names]%/*}"
  fi
}

# Adds the differences from the desired names to `changes`, as "/etc/hosts: -OLD LINE, +NEW LINE".
find_names_drift() {
  local present='' desired
  [[ -n $has_names_file ]] || return 0
  if [[ -f ${path_of[names]/<service>/$service} ]]; then
    own_names "${path_of[names]/<service>/$service}"
    present=$REPLY
    if [[ -x ${path_of[mounted_names]%/*} || ! -e ${path_of[mounted_names]%/*} ]] &&
      ! is_names_copy_intact "$service"; then
      add_change "/etc/hosts: a line is missing or changed, or over $max_added_names_bytes bytes are added -> reset"
    fi
  fi
  names_text "${host_entries[@]}"
  desired=$REPLY
  [[ $present != "$desired" ]] || return 0

  add_change "/etc/hosts: $(comm -3 <(sort <<<"$present") <(sort <<<"$desired") |
    sed '/^$/d; s/^\t/+/; t; s/^/-/' | paste -sd , - | sed 's/,/, /g')"
}

# print_name_flags SERVICE: prints an --add-host flag for each name in the file of a service whose script is gone.
print_name_flags() {
  [[ -f ${path_of[names]/<service>/$1} ]] || return 0
  own_names "${path_of[names]/<service>/$1}"
  awk '$1 ~ /^[0-9.]+$/ && $2 != "localhost" { print "--add-host=" $2 ":" $1 }' <<<"$REPLY"
}
