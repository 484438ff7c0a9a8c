# shellcheck shell=bash
# Recording what each volume holds, to notice that it was emptied even after its program has written new files.
#
# The record `contents/KEY` starts with the line "STATE KIND NAME STORAGE". STATE is `held` or `emptied`, and KIND is
# `single`, `replicated` or `transient`. The line "count FILES BYTES DATA_BYTES" follows, where the last number leaves
# out logs. For a day after the loss of a few large files, the next line is "shrunk TIME". Then come two samples from
# list_volume.pl: one of the bytes, in the lines `share`, and one of the entries. Once a volume is emptied, those stay
# until its files return or the record is deleted. compare_contents.awk decides.
import common/files common/messages common/paths
import host/data host/records host/space host/storage host/volume_files host/volume_states

readonly max_listing_seconds=30

# The result of read_contents. `text` is the whole record, and `state`, `kind` and `name` are those of its first line.
# record_contents adds `has_shrunk`.
declare -gA contents=()

# read_contents STORAGE: sets `contents`. Fails if the volume has no record, and then sets only `file` and `text`.
read_contents() {
  local key state kind name
  key=$(sha256sum <<<"$1")
  contents=([file]=${path_of[contents]}/${key::16} [text]='')
  [[ -r ${contents[file]} ]] && contents[text]=$(<"${contents[file]}") || return 1
  read -r state kind name _ <<<"${contents[text]}"
  contents+=([state]=$state [kind]=$kind [name]=$name)
}

# forget_contents STORAGE: deletes the record of a volume.
forget_contents() {
  read_contents "$1" || return 0
  { rm -f -- "${contents[file]}" && sync -- "${contents[file]%/*}"; } ||
    die "$could_not_run" "cannot delete ${contents[file]}"
}

# compare_contents STORAGE: compares a volume with `contents`, and returns the output of compare_contents.awk in REPLY.
# Fails if the volume cannot be listed in time, which an emptied one can, or if it is not the valid copy of its data.
compare_contents() {
  local storage=$1 program=${runtime_files['host/compare_contents.awk']}
  read_volume_states
  ! has_state "$storage" old incoming complete && find_plain_directory "$storage" || return 1
  REPLY=$(list_volume "$REPLY" "$max_listing_seconds" |
    LC_ALL=C awk -v now="$EPOCHSECONDS" "$program" <(printf '%s\n' "${contents[text]}") -)
}

# was_emptied STORAGE: tests whether a volume has lost nearly all recorded files, and sets `contents`. Changes nothing.
was_emptied() {
  read_contents "$1" || return 1
  if compare_contents "$1"; then
    contents[state]=${REPLY%%$'\n'*}
  fi
  [[ ${contents[state]} == emptied ]]
}

# record_contents STORAGE NAME KIND: records what a volume holds, or else that it was emptied. Sets `contents[state]`,
# even if the record cannot be written, because a full disk must not prevent a status or a backup.
record_contents() {
  local storage=$1 name=$2 kind=$3 lines
  read_contents "$storage" || contents[state]=held
  if [[ $kind == transient ]]; then
    REPLY=$'held\ncount 0' # it has nothing to lose
  else
    compare_contents "$storage" || return 0
  fi
  contents[state]=${REPLY%%$'\n'*}
  lines=${REPLY#*$'\n'}
  if [[ ${contents[state]} == emptied ]]; then
    lines=${contents[text]#*$'\n'}
  elif [[ $lines == *$'\nshrunk '* ]]; then
    contents[has_shrunk]=yes
  fi
  replace_contents "${contents[state]} $kind $name $storage"$'\n'"$lines" ||
    log_error "cannot write ${contents[file]}, so a loss of volume $name may not be noticed"
}

# restart_record STORAGE: replaces the record of a volume, if it has one, with that of its present files.
restart_record() {
  read_contents "$1" || return 0
  forget_contents "$1"
  record_contents "$1" "${contents[name]}" "${contents[kind]}"
}

# replace_contents TEXT: replaces the record in `contents`, unless another process has changed it since it was read.
replace_contents() {
  [[ $1 != "${contents[text]}" ]] || return 0
  (
    lock_records
    if has_contents "${contents[file]}" "${contents[text]}"; then
      write_durably "${contents[file]}" 0600 "$1"
    fi
  )
}

# --- Restoring ---

# describe_restored STORAGE: returns in REPLY how much a restore has written. Fails if that is not a single byte.
describe_restored() {
  local storage=$1 files bytes
  find_plain_directory "$storage" || return 1
  read -r files bytes < <(count_volume_files "$REPLY")
  REPLY="restored $files files with $bytes bytes in $storage"
  REPLY=${REPLY/#restored 1 files/restored 1 file}
  ((bytes > 0))
}

# set_files_aside STORAGE: moves all files of a volume that has no writer to a new directory, which only root can enter,
# and returns that in REPLY. It is next to the volume, or on the system disk if that is a mount point. Exits on failure.
set_files_aside() {
  local directory parent target
  directory_of "$1"
  directory=$REPLY
  parent=${directory%/*}
  if mountpoint -q -- "$directory"; then
    parent=$state_root
    require_room_for "$directory" "$parent"
  fi
  { target=$(mktemp -d -- "$parent/${directory##*/}.before-restore.XXXXXX") &&
    find "$directory" -mindepth 1 -maxdepth 1 ! -name '.herd-volume*' ! -name lost+found \
      -exec mv --target-directory="$target" -- {} + &&
    sync --file-system "$target" "$directory"; } ||
    die "$failed" "failed to move the files of $directory to ${target:-$parent}; none was deleted"
  REPLY=$target
}

# require_room_for DIRECTORY DESTINATION: exits unless the files of a volume take at most half of the free space there.
require_room_for() {
  local directory=$1 destination=$2 bytes
  read -r _ bytes < <(count_volume_files "$directory")
  { measure_space "$destination" && ((bytes <= (space[max_bytes] - space[bytes]) / 2)); } ||
    die "$could_not_run" "the disk of $destination has no room for the present files of $directory; nothing was" \
      "changed. Move them away, or restore to another path"
}
