# shellcheck shell=bash
# The records of arrivals. An arrival is a pull, a load or a build, from its start until its images are on the disk.
# docker/receive.sh writes the records, and nothing here changes anything.
#
#   /var/lib/herd/arrivals/NAME   the images and layers that Docker had before, as lines "image ID" and "layer CHAIN_ID"
#   /run/herd/arrivals/NAME       exists until the host reboots
#
# An arrival without the second file was cut off. Whatever Docker has gained since its start may have empty files.
import common/paths

readonly arrivals=${path_of[arrivals]}
readonly present_arrivals=${path_of[present_arrivals]}

# list_arrivals all|cut-off ARRAY_NAME: fills an array with the names of those arrivals. Fails if there are none.
list_arrivals() {
  local which=$1 file
  local -n arrival_names=$2
  arrival_names=()
  for file in "$arrivals"/*; do
    if [[ -f $file && ($which == all || ! -e $present_arrivals/${file##*/}) ]]; then
      arrival_names+=("${file##*/}")
    fi
  done
  ((${#arrival_names[@]} > 0))
}

# may_be_damaged image|layer ID: tests whether an image or a layer is newer than an arrival that was cut off.
may_be_damaged() {
  local line="$1 $2" name
  local -a names
  list_arrivals cut-off names || return 1
  for name in "${names[@]}"; do
    grep -qsxF -- "$line" "$arrivals/$name" || return 0
  done
  return 1
}
