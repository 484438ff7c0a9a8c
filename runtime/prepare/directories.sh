# shellcheck shell=bash
# The directories that a group of machines declares.
import prepare/steps

# prepare_directories PATH...: creates those that are missing. Existing ones are never changed or removed.
prepare_directories() {
  local directory
  for directory in "$@"; do
    if [[ -d $directory ]]; then
      continue
    elif [[ -e $directory ]]; then
      manual_step "$directory exists but is not a directory"
    elif begin_change "add: the directory $directory"; then
      mkdir -p -- "$directory"
      sync -- "$directory" # the script's barrier leaves out the data disks
    fi
  done
}
