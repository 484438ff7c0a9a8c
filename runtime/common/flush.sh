# shellcheck shell=bash
# Write barriers. A script that has changed something calls one before it reports that, so that a power failure cannot
# undo it. A script that changes nothing calls none. docker/flush.sh adds the barriers for Docker's files.
import common/messages common/paths

readonly max_files_to_fsync=100 # each takes a commit of the journal, so more are slower than their whole file system

# flush_file_systems PATH...: writes the file systems of those paths that are directories to the disk, or exits. That
# takes long if another program has written much to one of them.
flush_file_systems() {
  local path
  local -a paths=()
  for path in "$@"; do
    if [[ -d $path && -r $path ]]; then
      paths+=("$path")
    fi
  done
  ((${#paths[@]} > 0)) || return 0
  sync --file-system -- "${paths[@]}" || die "$failed" "cannot write the changes to the disk"
}

# flush_host_files [PATH...]: does that for herdc's files on this host, the configuration of the system, and the PATHs.
flush_host_files() { flush_file_systems "$state_root" "$system_root/etc" "$generated_directory" "$@"; }

# flush_trees PATH...: writes files, or directories with their contents, to the disk, or exits. Unless they are many,
# this does not wait for the data of other programs.
flush_trees() {
  local listing
  local -a paths
  listing=$(find "$@" -type f -o -type d) || die "$failed" "cannot list $*"
  mapfile -t paths <<<"$listing"
  if ((${#paths[@]} > max_files_to_fsync)); then
    flush_file_systems "$@"
  else
    sync -- "${paths[@]}" || die "$failed" "cannot write $* to the disk"
  fi
}
