# shellcheck shell=bash
# Refusing a definition that would take an app away from its data. The live and the desired mounts become two ledgers,
# like those of compiler/model/ledger/entries.cpp, and the rule of the ledger compares them.
#
# `engine_mounts live|desired` prints STORAGE, PATH, MODE and PIN for each mount of the current app, separated by tabs:
#
#   STORAGE  A path on the host, DRIVER/NAME for an external volume, or APP/VOLUME for a persistent one
#   PATH     The path in the container
#   MODE     rw or ro
#   PIN      The host name or the pattern to which the app is constrained, if any
#
# The mounts do not show everything that the old ledger needs, so the launch record has `excuses`, one on each line:
#
#   transient PATH  The volume at this path may change or go.
#   left STORAGE    The app has been launched with a `previous` line for this storage, which counts only once.
import common/lists common/messages launcher/current launcher/data launcher/engine launcher/options launcher/process
import launcher/state launcher/tables ledger/conflicts

declare -gA mount_paths=() # the sorted paths of each app in `data_mounts`, one on each line

index_mounts() {
  local keys key
  ((${#data_mounts[@]} > 0)) || return 0
  keys=$(printf '%s\n' "${!data_mounts[@]}" | LC_ALL=C sort) || abort "$could_not_run" "cannot sort the mounts"
  while IFS= read -r key; do
    mount_paths[${key%%:*}]+=${key#*:}$'\n'
  done <<<"$keys"
}

# find_volume_name PATH: returns in REPLY the name of the volume that the current app declares at a path, or the path.
find_volume_name() {
  REPLY=${data_mounts["$name:$1"]-}
  REPLY=${REPLY%% *}
  REPLY=${REPLY:-$1}
}

# is_declared_as local|transient PATH
is_declared_as() {
  local row=${data_mounts["$name:$2"]-}
  [[ ${row#* } == "$1 "* ]]
}

declares_data() { [[ -n ${mount_paths[$name]-} ]]; }

# --- The launch record ---

# was_excused LINE
was_excused() { [[ $'\n'$recorded_excuses$'\n' == *$'\n'"$1"$'\n'* ]]; }

# uses_storage STORAGE: tests whether the current app declares it, or has it now.
uses_storage() {
  local path storage
  while IFS= read -r path && [[ -n $path ]]; do
    [[ ${data_mounts["$name:$path"]#* * } != "$1" ]] || return 0
  done <<<"${mount_paths[$name]-}"
  engine mounts live >"$work/mounts" || abort "$failed" "cannot process the state of $id"
  while IFS=$'\t' read -r storage _; do
    [[ $storage != "$1" ]] || return 0
  done <"$work/mounts"
  return 1
}

# Sets `excuses` for the launch record of the desired definition.
find_excuses() {
  local path location storage found=''
  while IFS= read -r path; do
    if is_declared_as transient "$path"; then
      found+=$'\n'"transient $path"
    fi
  done <<<"${mount_paths[$name]-}"
  for location in "${left_locations[@]}"; do
    storage=${location#*:}
    if [[ $location == "$scheduler":* ]] && { was_excused "left $storage" || uses_storage "$storage"; }; then
      found+=$'\n'"left $storage"
    fi
  done
  set_excuses "${found:1}"
}

# --- The ledgers ---

# print_app_entry APP: any new app may be a renamed one.
print_app_entry() { print_ledger_entry "$1" workload app - any; }

# print_mount_entry KIND PATH STORAGE [PIN]
print_mount_entry() {
  find_volume_name "$2"
  print_ledger_entry "$name" "$1" "$2" "$scheduler" "$3" "$REPLY" "scheduler $scheduler${4:+, on $4}"
}

# print_data_entries PATH STORAGE PIN: the pin has an entry of its own, so that a first constraint is no conflict.
print_data_entries() {
  print_mount_entry data "$1" "$2"
  if [[ -n $3 ]]; then
    print_mount_entry data "$@"
  fi
}

# Prints the ledger of the current app as its scheduler has it.
print_live_ledger() {
  local storage path access pin
  [[ $kind == app ]] || return 0
  engine mounts live | while IFS=$'\t' read -r storage path access pin; do
    if [[ $access != rw || $storage == *.sock ]] || was_excused "transient $path"; then
      continue
    fi
    print_app_entry "$name"
    print_data_entries "$path" "$storage" "$pin"
    if was_excused "left $storage"; then
      print_ledger_entry - previous leave "$scheduler" "$storage"
    fi
  done
}

# Prints the entries of the new ledger that do not depend on a definition.
print_declared_ledger() {
  local location
  print_app_entry "$name"
  for location in "${left_locations[@]}"; do
    print_ledger_entry - previous leave "${location%%:*}" "${location#*:}"
  done
}

print_desired_ledger() {
  local storage path access pin
  print_declared_ledger
  engine mounts desired | while IFS=$'\t' read -r storage path access pin; do
    if is_declared_as transient "$path"; then
      find_volume_name "$path"
      print_ledger_entry "$name" exempt "$path" - - "$REPLY"
      continue
    fi
    print_data_entries "$path" "$storage" "$pin"
    if ! is_declared_as local "$path"; then
      print_mount_entry exempt "$path" "$storage" # on any host
    fi
  done
}

# Prints the other declared apps, which may have taken over the storage of an undeclared one.
print_other_apps() {
  local key app source
  for key in "${!data_mounts[@]}"; do
    app=${key%%:*}
    source=${data_mounts[$key]#* * }
    if [[ $app == "$name" || $source == - ]] || uses_storage "$source"; then
      continue
    fi
    print_app_entry "$app"
    print_ledger_entry "$app" data "${key#*:}" "$scheduler" "$source" - "scheduler $scheduler"
  done
}

# Prints the conflicts between $work/old.tsv and $work/new.tsv.
compare_ledgers() { print_ledger_conflicts "$work/old.tsv" "$work/new.tsv" "${changeable_volumes[@]}"; }

# --- The guards ---

# Prints the names of the volumes that the current app has on this scheduler, and that nothing gives up.
list_needed_volumes() {
  print_live_ledger >"$work/old.tsv" || abort_unwritable
  print_declared_ledger >"$work/new.tsv" || abort_unwritable
  compare_ledgers | cut -f 6 | uniq
}

# Exits if the desired definition lacks data that the app has now. A new app may be a renamed one, so it is also
# compared with $work/orphaned, the ledger of the undeclared apps. A dry run reports the problem instead.
guard_mounts() {
  local conflicts path storage site
  local -A problems=() # by path and storage; the entry with the pin comes last
  [[ $kind == app && $method != keep ]] || return 0
  print_live_ledger >"$work/old.tsv" || abort_unwritable
  : >"$work/others.tsv" || abort_unwritable
  if [[ -z $exists && ! -s $work/old.tsv ]] && declares_data; then
    print_other_apps >"$work/others.tsv" || abort_unwritable
    cat -- "$work/orphaned" "$work/others.tsv" >"$work/old.tsv" || abort_unwritable
  fi
  [[ -s $work/old.tsv ]] || return 0
  print_desired_ledger | cat - "$work/others.tsv" >"$work/new.tsv" || abort_unwritable

  conflicts=$(compare_ledgers) || abort "$failed" "cannot compare the mounts of $id"
  [[ -n $conflicts ]] || return 0
  while IFS=$'\t' read -r _ _ path _ storage _ site; do
    problems["$path $storage"]=$(describe_lost_data "$path" "$storage" "${site#"scheduler $scheduler"}")
  done <<<"$conflicts"
  refuse_launch "$(printf '%s\n' "${problems[@]}" | LC_ALL=C sort)"
}

# describe_lost_data PATH STORAGE [", on PIN"]
describe_lost_data() {
  printf '%s' "it would run without its data in $1, which remains in $2${3#,}."
  if is_listed "$scheduler:$2" "${left_locations[@]}"; then
    printf '%s' " The \`previous\` line for it is from an earlier change;" \
      " delete it, and deploy that before this change."
  fi
  find_volume_name "$1"
  printf '%s' " If you copy the data yourself, or it is not needed, add" \
    " \`previous { at = [\"$scheduler:$2\"], data = \"leave\" }\` to a volume," \
    " or use $(quoted "--allow-data-change=$REPLY")."
}
