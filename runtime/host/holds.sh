# shellcheck shell=bash
# The Debian packages that herdc has held on this host, unlike those that the user has. All deployments share them.
import common/apt common/files common/paths

readonly holds_file=${path_of[held_packages]}

# record_hold PACKAGE
record_hold() { write_durably "$holds_file" 0644 "$({ print_files "$holds_file" && echo "$1"; } | sort --unique)"; }

# Releases the recorded holds. Fails if apt-mark does.
release_holds() {
  local -a packages
  [[ -e $holds_file ]] || return 0
  mapfile -t packages < <(apt-mark showhold | grep -xFf "$holds_file")
  if ((${#packages[@]} > 0)); then
    apt_mark unhold "${packages[@]}" >/dev/null || return 1
  fi
  rm -f -- "$holds_file"
}
