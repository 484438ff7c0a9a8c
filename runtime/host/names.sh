# shellcheck shell=bash
# The files that services mount as /etc/hosts. With host networking, the file ends with a copy of the host's own.
#
# A container may write to its /etc/hosts, as under Docker. It therefore mounts a copy, which is never trusted, in a
# directory that only root can enter: the container could turn it into a setuid program.
import common/files common/paths

readonly host_names_marker='# The rest is the /etc/hosts of the host.'
readonly max_added_names_bytes=65536

# own_names FILE: returns in REPLY the contents of a file without the part that comes from the host.
own_names() {
  REPLY=$(<"$1")
  REPLY=${REPLY%%$'\n'"$host_names_marker"*}
}

# with_host_names TEXT: prints TEXT, followed by the host's own names.
with_host_names() { printf '%s\n' "$1" "$host_names_marker" "$(<"$system_hosts_file")"; }

# is_names_copy_unchanged SERVICE: tests whether the mounted copy equals the file. Reads at most one character more.
is_names_copy_unchanged() {
  local file=${path_of[names]/<service>/$1} copy=${path_of[mounted_names]/<service>/$1} original present
  [[ -r $file && -r $copy ]] || return 1
  IFS= read -r -d '' original <"$file" || true
  if IFS= read -r -d '' -n "$((${#original} + 1))" present <"$copy"; then
    return 1 # it has a NUL byte, or is longer
  fi
  [[ $present == "$original" ]]
}

# is_names_copy_intact SERVICE: tests whether the mounted copy exists and has all of herdc's own lines, and the
# container has not added too much to it.
is_names_copy_intact() {
  local sizes
  local file=${path_of[names]/<service>/$1} copy=${path_of[mounted_names]/<service>/$1}
  [[ -e $file ]] || return 1
  if is_names_copy_unchanged "$1"; then
    return 0
  fi
  sizes=$(exec stat --format=%s -- "$file" "$copy" 2>/dev/null) || return 1
  ((${sizes#*$'\n'} <= ${sizes%$'\n'*} + max_added_names_bytes)) || return 1

  own_names "$file"
  ! grep -qavxF -f <(head --bytes=16M -- "$copy" | tr -d '\0') <<<"$REPLY"
}

# set_names SERVICE TEXT: changes the file and its copy. The copy keeps the lines that the container has added.
set_names() {
  local file=${path_of[names]/<service>/$1} text=$2 added=''
  if is_names_copy_intact "$1"; then
    added=$(head --bytes=16M -- "${path_of[mounted_names]/<service>/$1}" | tr -d '\0' |
      grep -avxF -f "$file" -f <(printf '%s\n' "$text")) || true
  fi
  write_names_copy "$1" "$text${added:+$'\n'}$added" || return 1
  if [[ ! -d ${file%/*} ]]; then
    install -d -m 0755 -- "${file%/*}" || return 1
  fi
  (umask 022 && overwrite "$file" "$text")
}

# write_names_copy SERVICE TEXT
write_names_copy() {
  local copy=${path_of[mounted_names]/<service>/$1}
  make_state_directory mounted_names && overwrite "$copy" "$2" && chmod 0644 -- "$copy"
}

# Updates the files after the host's /etc/hosts has changed.
refresh_host_names() {
  local file
  for file in "${path_of[names]%/*}"/*; do
    if grep -qsxF -- "$host_names_marker" "$file"; then
      own_names "$file"
      set_names "${file##*/}" "$(with_host_names "$REPLY")"
    fi
  done
}
