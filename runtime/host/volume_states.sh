# shellcheck shell=bash
# The volumes on this host whose data is moving, or has moved. deploy/moves.sh describes the order of a move.
#
# The record `states` has a line for each such directory or Docker volume. One write changes all volumes of a move. The
# states are:
#
#   incoming   A move or a restore is filling it.
#   complete   It has all data of `peer_storage` on the host in `peers`. No client has had access yet.
#   old        Its data has moved to that place. Nothing may start on it.
#   restored   It is in use. The hosts in `peers` were lost before its restore, and do not know of that yet.
import common/lists common/messages common/paths host/records

# The storage of each line, and its fields as ${state_of[STORAGE.FIELD]}. `name` is that of the volume, `service` is one
# that writes to it, and `peers` is separated by commas. An unused field is `-`.
marked_storage=()
declare -gA state_of=()
readonly state_fields=(state name service peers peer_storage)

# Sets the variables above.
read_volume_states() {
  local file=${path_of[volume_states]}
  local -a words
  marked_storage=() state_of=()
  [[ -f $file ]] || return 0
  while IFS=$'\t' read -r -a words; do
    ((${#words[@]} > 0)) || continue
    set_volume_state "${words[@]}"
  done <"$file"
}

# require_printable STORAGE VALUE...: exits if the record could not hold one of them.
require_printable() {
  [[ $* != *[[:cntrl:]]* ]] || die "$could_not_run" "cannot move $1, because a name has a control character"
}

# set_volume_state STORAGE STATE NAME SERVICE [PEERS [PEER_STORAGE]]: changes the variables above.
set_volume_state() {
  local storage=$1 field
  require_printable "$@"
  is_listed "$storage" "${marked_storage[@]}" || marked_storage+=("$storage")
  for field in "${state_fields[@]}"; do
    state_of[$storage.$field]=${2:--}
    shift || true
  done
}

# change_volume_state STORAGE STATE [PEERS [PEER_STORAGE]]: like set_volume_state, for a storage that already has a
# line. With the empty STATE, save_volume_states deletes the line.
change_volume_state() {
  require_printable "$@"
  state_of[$1.state]=$2
  state_of[$1.peers]=${3:--}
  state_of[$1.peer_storage]=${4:--}
}

# Writes the variables above to the record. An empty record is written too, because a power loss could undo a deletion.
save_volume_states() {
  local storage field line
  local -a lines=()
  for storage in "${marked_storage[@]}"; do
    [[ -n ${state_of[$storage.state]} ]] || continue
    line=$storage
    for field in "${state_fields[@]}"; do
      line+=$'\t'${state_of[$storage.$field]}
    done
    lines+=("$line")
  done
  write_record "${path_of[volume_states]}" "${lines[@]}"
}

# has_state STORAGE STATE...: tests whether a storage is in one of the states. They must have been read.
has_state() { is_listed "${state_of[$1.state]-}" "${@:2}"; }

# is_part_of STORAGE WHOLE: tests whether a storage is WHOLE, or a path below it.
is_part_of() {
  [[ $1 != "$2" ]] || return 0
  [[ $1 == /* && $2 == /* ]] || return 1
  [[ $(realpath --canonicalize-missing -- "$1")/ == "$(realpath --canonicalize-missing -- "$2")"/* ]]
}

# --- The last pass ---
#
# A volume is frozen while its last changes are copied. The freeze ends when the deployment lock changes hands or is
# released, because this copy is still the valid one.

# freeze_storage STORAGE...: freezes these volumes, and no others. The caller must hold the deployment lock.
freeze_storage() {
  local token
  read -r token _ <"${path_of[deployment_lock]}"
  printf '%s\n' "$token" "$@" >"${path_of[frozen_volumes]}"
}

# is_frozen STORAGE: tests whether the holder of the deployment lock has frozen it, or a directory above it.
is_frozen() {
  local token whole
  local -a lines
  [[ -f ${path_of[frozen_volumes]} ]] && read -r token _ 2>/dev/null <"${path_of[deployment_lock]}" || return 1
  mapfile -t lines <"${path_of[frozen_volumes]}"
  [[ ${lines[0]-} == "$token" ]] || return 1
  for whole in "${lines[@]:1}"; do
    if is_part_of "$1" "$whole"; then
      return 0
    fi
  done
  return 1
}
