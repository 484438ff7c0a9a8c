# shellcheck shell=bash
# Noticing that a volume of the service or the job was emptied. host/contents.sh has the records.
import common/lists common/messages common/outcomes common/paths common/report common/this_host docker/containers
import host/contents host/data service/container/changes service/container/containers service/container/options
import service/container/settings service/volumes/volumes

# is_recorded_volume INDEX: tests for a directory or a Docker volume with data, whose record this script keeps. A job
# leaves that to a service that writes to it.
is_recorded_volume() {
  local i=$1
  [[ ${volume[$i.name]} != - && -n ${volume[$i.is_writable]} && ${volume[$i.type]} =~ ^(directory|named)$ ]] || return 1
  [[ -z $job || ${volume[$i.writers]%%,*} == '(jobs)' ]]
}

# record_volume INDEX: updates the record of a volume, and sets `contents`.
record_volume() {
  local i=$1 kind=single
  if [[ -n ${volume[$i.is_transient]} ]]; then
    kind=transient
  elif [[ -n ${volume[$i.is_replicated]} ]] && ((${#hosts[@]} > 1)); then
    kind=replicated
  fi
  record_contents "${volume_storage[i]}" "${volume[$i.name]}" "$kind"
}

# Updates the records of all volumes.
record_volume_contents() {
  local i
  for i in "${!volume_storage[@]}"; do
    if is_recorded_volume "$i"; then
      record_volume "$i"
    fi
  done
}

# is_emptied_volume INDEX: tests whether a volume that is not transient was emptied. Changes nothing.
is_emptied_volume() { [[ -z ${volume[$1.is_transient]} ]] && was_emptied "${volume_storage[$1]}"; }

# Reports the check `data` for each volume that the service has written to, and updates its record.
check_volume_contents() {
  local i
  [[ -O ${path_of[records]} ]] || return 0 # only root can read the volumes and their records
  for i in "${!volume_storage[@]}"; do
    { is_recorded_volume "$i" && recorded_volume_name "$service" "${volume_storage[i]}"; } || continue
    record_volume "$i"
    report_contents "${volume[$i.name]}" "${volume_storage[i]}"
  done
}

# report_contents NAME STORAGE: reports the check `data` from `contents`.
report_contents() {
  local name=$1 storage=$2
  if [[ ${contents[state]} == emptied ]]; then
    report_check "$service" data "$storage" "$(describe_loss "$name" "$storage")"
  elif [[ -n ${contents[has_shrunk]-} ]]; then
    report_note "$service" data "$storage" \
      "volume $name has lost most of its bytes in the last day, but at least half of its files are unchanged"
  else
    report_check "$service" data "$storage"
  fi
}

# describe_loss NAME STORAGE: prints what has happened to a volume, and what to do.
describe_loss() {
  local name=$1 storage=$2
  echo "volume $name has lost nearly all files or bytes that it had in $storage; run" \
    "\`herdc deploy --restore $(quoted "$name")\`, or accept that with" \
    "\`$(advice '' 'herdc deploy ')$(quoted "--init-volume=$host:$name")\`." \
    "For a cache or a spool, set \`transient = true\`"
}

# has_lost_every_file INDEX
has_lost_every_file() { is_recorded_volume "$1" && ! has_files "${volume_storage[$1]}" && is_emptied_volume "$1"; }

# Exits if a service is not running, and a volume that had files is empty, because a database would start from scratch.
require_filled_volumes() {
  local id=${container_named[$service]-} i storage
  [[ -z $job ]] || return 0
  if [[ -n $id ]] && is_running "$id"; then
    return 0
  fi
  for i in "${!volume_storage[@]}"; do
    storage=${volume_storage[i]}
    if has_lost_every_file "$i" && ! is_given_up "$storage"; then
      die "$could_not_run" "$service had data in $storage, which is now empty; nothing was changed. Run" \
        "\`herdc deploy --restore $(quoted "${volume[$i.name]}")\`, or use $(init_option "$storage")" \
        "to start $service with an empty volume"
    fi
  done
}

# --- Accepting a loss ---

# is_accepted_loss INDEX: tests whether --init-volume names a volume that was emptied.
is_accepted_loss() { is_recorded_volume "$1" && is_given_up "${volume_storage[$1]}" && is_emptied_volume "$1"; }

# Adds the losses that accept_losses would accept to `changes`.
find_accepted_losses() {
  local i
  for i in "${!volume_storage[@]}"; do
    if is_accepted_loss "$i"; then
      add_change "the loss of the files of volume ${volume[$i.name]} is accepted"
    fi
  done
}

# Starts a new record for each emptied volume that --init-volume names.
accept_losses() {
  local i
  for i in "${!volume_storage[@]}"; do
    if is_accepted_loss "$i"; then
      restart_record "${volume_storage[i]}"
      log "accepted the loss of the files of volume ${volume[$i.name]}"
    fi
  done
}

# --- Restoring ---

# Adds the emptied volumes of --restoring to the report. A restore may replace their new files.
report_emptied_volumes() {
  local i
  local -a names=()
  for i in "${!volume_storage[@]}"; do
    if is_listed "${volume_storage[i]}" "${restored_storage[@]}" && is_recorded_volume "$i" &&
      is_emptied_volume "$i"; then
      names+=("${volume[$i.name]}")
    fi
  done
  report_list emptied "${names[@]}"
}
