# shellcheck shell=bash
# Refusing a definition that would take an app away from its data. diff/app_data.cpp has these rules for two sources.
#
# `engine_mounts live|desired` prints STORAGE, PATH, MODE and PIN for each mount of the current app, separated by tabs:
#
#   STORAGE  A path on the host, DRIVER/NAME for an external volume, or APP/VOLUME for a persistent one
#   PATH     The path in the container
#   MODE     rw or ro
#   PIN      The host name or the pattern to which the app is constrained, if any
import common/lists common/messages launcher/current launcher/data launcher/engine launcher/options launcher/process
import launcher/state launcher/tables

# Copies the mounts whose data the source does not leave behind.
select_needed_data() {
  local storage path mode pin
  while IFS=$'\t' read -r storage path mode pin; do
    if [[ $mode == rw && $storage != *.sock ]] && ! is_listed "$scheduler:$storage" "${left_locations[@]}"; then
      printf '%s\t%s\t%s\n' "$storage" "$path" "$pin"
    fi
  done
}

# find_volume_name PATH: returns in REPLY the name of the volume that the current app declares at a path, or the path.
find_volume_name() {
  REPLY=${data_mounts["$name:$1"]-}
  REPLY=${REPLY%% *}
  REPLY=${REPLY:-$1}
}

declares_data() { [[ " ${!data_mounts[*]}" == *" $name:"* ]]; }

# has_passed_to_another_app STORAGE: tests whether some app declares it, and the current one does not.
has_passed_to_another_app() {
  local key status=1
  for key in "${!data_mounts[@]}"; do
    [[ ${data_mounts[$key]#* * } == "$1" ]] || continue
    [[ $key != "$name":* ]] || return 1
    status=0
  done
  return "$status"
}

# Adds the data of the current app, which is no longer declared, to $work/orphaned.
add_orphaned_data() {
  [[ $kind == app ]] || return 0
  engine mounts live | select_needed_data >>"$work/orphaned"
}

# Prints the names of the volumes that the current app has on this scheduler, and that nothing gives up.
list_needed_volumes() {
  local path
  engine mounts live | select_needed_data | while IFS=$'\t' read -r _ path _; do
    find_volume_name "$path"
    is_listed "$REPLY" "${changeable_volumes[@]}" || printf '%s\n' "$REPLY"
  done
}

# keeps_data STORAGE PATH PIN: tests whether $work/mounts has this mount, and has it on the same host if that matters.
keeps_data() {
  local storage path pin
  while IFS=$'\t' read -r storage path _ pin; do
    [[ $storage == "$1" && $path == "$2" ]] || continue
    [[ -z $3 || $pin == "$3" || ${data_mounts["$name:$path"]-} != *' local '* ]]
    return
  done <"$work/mounts"
  return 1
}

# Writes the data that the current app should have to $work/needed. A new app may be a renamed one, so it should have
# that of the undeclared apps at the same paths.
find_needed_data() {
  local storage path pin
  engine mounts live | select_needed_data >"$work/needed"
  [[ -z $exists && ! -s $work/needed ]] && declares_data || return 0
  while IFS=$'\t' read -r storage path pin; do
    if [[ -n ${data_mounts["$name:$path"]-} ]] && ! has_passed_to_another_app "$storage"; then
      printf '%s\t%s\t%s\n' "$storage" "$path" "$pin"
    fi
  done <"$work/orphaned" >"$work/needed"
}

# Exits if the desired definition lacks data that the app has now. A dry run reports that instead.
guard_mounts() {
  local storage path pin problem=''
  [[ $kind == app && $method != keep ]] || return 0
  find_needed_data
  [[ -s $work/needed ]] || return 0

  engine mounts desired >"$work/mounts"
  while IFS=$'\t' read -r storage path pin; do
    find_volume_name "$path"
    if keeps_data "$storage" "$path" "$pin" || is_listed "$REPLY" "${changeable_volumes[@]}"; then
      continue
    fi
    problem+="${problem:+$'\n'}it would run without its data in $path, which remains in $storage${pin:+ on $pin}."
    problem+=" If you copy the data yourself, or it is not needed, add"
    problem+=" \`previous { at = [\"$scheduler:$storage\"], data = \"leave\" }\` to a volume,"
    problem+=" or use $(quoted "--allow-data-change=$REPLY")."
  done <"$work/needed"
  [[ -n $problem ]] || return 0
  refuse_launch "$problem"
}
