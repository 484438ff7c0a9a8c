# shellcheck shell=bash
# The files that services mount as /etc/hosts. With host networking, the file ends with a copy of the host's own.
import common/files common/paths

readonly names_root=$state_root/hosts
readonly host_names_marker='# The rest is the /etc/hosts of the host.'

# own_names FILE: returns in REPLY the contents of a file without the part that comes from the host.
own_names() {
  REPLY=$(<"$1")
  REPLY=${REPLY%%$'\n'"$host_names_marker"*}
}

# with_host_names TEXT: prints TEXT, followed by the host's own names.
with_host_names() { printf '%s\n' "$1" "$host_names_marker" "$(<"$system_hosts_file")"; }

# Updates the copies after the host's /etc/hosts has changed.
refresh_host_names() {
  local file
  for file in "$names_root"/*; do
    if grep -qsxF -- "$host_names_marker" "$file"; then
      own_names "$file"
      overwrite "$file" "$(with_host_names "$REPLY")"
    fi
  done
}
