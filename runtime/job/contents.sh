# shellcheck shell=bash
# What the jobs that make and restore backups have to do with the contents of volumes; see host/contents.sh.
import common/lists common/messages docker/containers host/contents host/data job/definition job/results
import service/container/options service/container/settings service/volumes/contents service/volumes/volumes

unfilled_storage=() # the result of find_unfilled_volumes

# --- Backups ---

# emptied_volume_flags ARRAY_NAME: updates the records of the volumes that the job only reads or backs up. If there
# are any, appends the flag that sets HERD_EMPTIED_VOLUMES to the names of the emptied ones, separated by commas.
emptied_volume_flags() {
  local -n emptied_flags=$1
  local storage name has_records=''
  local -a sources names=()
  find_source_storage sources
  for storage in "${sources[@]}"; do
    [[ -z ${writable_volumes[$storage]-} ]] || continue
    read_contents "$storage" || continue
    has_records=yes
    name=${contents[name]}
    record_contents "$storage" "$name" "${contents[kind]}"
    if [[ ${contents[state]} == emptied ]] && ! is_listed "$name" "${names[@]}"; then
      names+=("$name")
      log "$(describe_loss "$name" "$storage")"
    fi
  done
  if [[ -n $has_records ]]; then
    join_with , "${names[@]}"
    emptied_flags+=("--env=HERD_EMPTIED_VOLUMES=$REPLY")
  fi
}

# find_source_storage ARRAY_NAME: fills an array with the job's own volumes, and those of the services in `backs_up`.
find_source_storage() {
  local -n source_storage=$1
  local name id number
  source_storage=("${volume_storage[@]}")
  for name in "${backs_up[@]}"; do
    id=${container_named[$name]-}
    { [[ -n $id ]] && inspect_containers "$id"; } || continue
    for number in ${container[$id.mounts]}; do
      mounted_storage "$id" "$number"
      source_storage+=("$REPLY")
    done
  done
}

# --- Restores ---

# restored_storage_of_run ARRAY_NAME: fills an array with the volumes that this run must fill. An option, such as
# --print-time, asks for something else. A deployment checks its restores itself; see deploy/moves.sh.
restored_storage_of_run() {
  local -n to_fill=$1
  local i
  to_fill=()
  [[ -z ${options[moving]} && ${further_args[0]-} != --* ]] || return 0
  for i in "${!volume_storage[@]}"; do
    if is_listed "${volume[$i.name]}" "${restores[@]}" && [[ -z ${volume[$i.is_transient]} ]] &&
      find_plain_directory "${volume_storage[i]}"; then
      to_fill+=("${volume_storage[i]}")
    fi
  done
}

# Sets `unfilled_storage` to those of these volumes that have no data before the run.
find_unfilled_volumes() {
  local storage
  local -a restored
  restored_storage_of_run restored
  for storage in "${restored[@]}"; do
    describe_restored "$storage" || unfilled_storage+=("$storage")
  done
}

# Makes a successful run fail if it has left one of these volumes without data. Otherwise logs what they hold. Only a
# run that has filled an empty volume ends its loss, because a job may also succeed by doing nothing.
verify_restore() {
  local storage
  local -a restored
  [[ ${last_run[result]} == succeeded ]] || return 0
  restored_storage_of_run restored
  for storage in "${restored[@]}"; do
    if ! describe_restored "$storage"; then
      record_failure "${last_run[id]}" "${last_run[key]}" "it has written no data to $storage"
      return 0
    fi
    log "$REPLY"
    if is_listed "$storage" "${unfilled_storage[@]}"; then
      restart_record "$storage"
    fi
  done
}
