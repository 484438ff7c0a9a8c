# shellcheck shell=bash
# The operations that make another copy of a volume the valid one. host/volume_states.sh has the states. herdc calls:
#
#   1. on the new host   core/SERVICE.sh --receive   The new copy is `incoming`; transfer.sh fills it.
#   2. on the old host   freeze_volumes              The writers stop, and transfer.sh copies and verifies the rest.
#   3. on the new host   seal_volumes                The new copy is `complete`.
#   4. on the old host   leave_volumes               The old copy is `old`.
#   5. on the new host   core/SERVICE.sh --test      No client can reach that container.
#   6. on the new host   core/JOB.sh --claim         The backups belong to the new copy; see job/guard.sh.
#   7. on the new host   open_volumes                The new copy is an ordinary volume.
#   8. on all hosts      follow_move                 The clients resolve the service's name to its new host.
#
# Before step 4, the old copy is the valid one, and after it the new one. Until step 7 begins, thaw_volumes goes back.
import common/messages common/paths common/report docker/client docker/containers docker/volumes
import deploy/scripts host/contents host/data host/inventory host/moved_names host/ownership
import host/storage host/volume_states

readonly max_start_seconds=120 # how long to wait for a service's script that started before the freeze

# freeze_volumes SERVICE,... STORAGE...: stops those containers of the services that mount one of the volumes, in that
# order, and keeps any from starting. Returns 3, and stops nothing, while one of them is a running job.
freeze_volumes() {
  local name storage id
  local -a names users=()
  IFS=, read -r -a names <<<"$1"
  shift
  freeze_storage "$@"
  read_own_history
  for name in "${names[@]}"; do
    lock_file_of "$name"
    flock --wait "$max_start_seconds" "$REPLY" true || die "$could_not_run" "the script of $name is still running"
  done

  require_inventory
  for name in "${names[@]}"; do
    add_users users "$name" "$@"
  done
  for id in "${users[@]}"; do
    if is_running_state "${container[$id.state]}" && own_label "$id" job; then
      freeze_storage
      report_string waiting "job ${service_of[$id]} is still running"
      print_report service "${service_of[$id]}"
      return "$waiting"
    fi
  done
  for storage in "$@"; do
    require_no_writer "$storage" "${users[@]}"
  done

  for id in "${users[@]}"; do
    own_label "$id" job || stop_for_good "${container[$id.name]}"
  done
}

# add_users ARRAY_NAME SERVICE STORAGE...: appends the containers of a service that mount one of the volumes.
add_users() {
  local -n user_ids=$1
  local id
  for id in "${container_ids[@]}"; do
    [[ ${service_of[$id]-} == "$2" ]] || continue
    inspect_containers "$id" || die "$could_not_run" "cannot inspect container ${container[$id.name]}"
    if mounts_any "$id" "${@:3}"; then
      user_ids+=("$id")
    fi
  done
}

# set_aside STORAGE: empties a volume for restore.yml of the playbook, and reports where its files are now.
set_aside() {
  require_inventory
  require_no_writer "$1"
  has_files "$1" || return 0
  set_files_aside "$1"
  report_list notes "keeps the files that were in $1 before its restore in $REPLY"
  print_report volume "$1"
}

# require_restored STORAGE: reports the files and bytes of a volume whose restore job has succeeded. Exits without any.
require_restored() {
  describe_restored "$1" || die "$could_not_run" "the restore has written no data to $1"
  report_list notes "$REPLY"
  print_report usage "$1"
}

# seal_volumes OLD_HOST [STORAGE OLD_STORAGE]...: makes the data of incoming volumes durable, and then marks them as
# complete. The old host and its storage are empty for a restore that has none.
seal_volumes() {
  local old_host=$1
  shift
  read_volume_states
  while (($# > 0)); do
    has_state "$1" incoming || die "$could_not_run" "$1 is not being filled"
    directory_of "$1"
    sync --file-system "$REPLY" || die "$failed" "cannot write $1 to its disk"
    change_volume_state "$1" complete "$old_host" "$2"
    shift 2
  done
  save_volume_states
}

# leave_volumes NEW_HOST [STORAGE NAME SERVICE NEW_STORAGE]...: marks frozen volumes as old.
leave_volumes() {
  local new_host=$1
  shift
  require_inventory
  read_volume_states
  while (($# > 0)); do
    is_frozen "$1" || die "$could_not_run" "$1 may have changed since it was copied"
    require_no_writer "$1"
    set_volume_state "$1" old "$2" "$3" "$new_host" "$4"
    shift 4
  done
  save_volume_states
}

# thaw_volumes STORAGE...: undoes freeze_volumes and leave_volumes, but starts nothing.
thaw_volumes() {
  local storage
  freeze_storage
  read_volume_states
  for storage in "$@"; do
    if has_state "$storage" old; then
      change_volume_state "$storage" ''
    fi
  done
  save_volume_states
}

# open_volumes LOST_HOST,... STORAGE...: lets services start on complete volumes. The list of hosts may be empty.
open_volumes() {
  local lost_hosts=$1 storage
  read_volume_states
  for storage in "${@:2}"; do
    has_state "$storage" complete || die "$could_not_run" "$storage is not complete"
    change_volume_state "$storage" "${lost_hosts:+restored}" "$lost_hosts"
  done
  save_volume_states
  freeze_storage # a volume may have been restored in place
}

# follow_move "CLIENT NAME:[ADDRESS]..."...: changes those names in the /etc/hosts of each client that is deployed here.
# host/moved_names.sh describes the entries.
follow_move() {
  local argument client deployed
  local -a entries
  for argument in "$@"; do
    client=${argument%% *}
    read -r -a entries <<<"${argument#* }"
    [[ -f ${path_of[names]/<service>/$client} ]] || continue
    owns "$client" || continue
    if deployed=$(readlink -e -- "${path_of[deployed]/<service>/$client}"); then
      record_moved_names "$client" "$deployed" "${entries[@]}" || die "$failed" "cannot write to ${path_of[state]%/*}"
    fi
    redirect_names "$client" "${entries[@]}" || die "$failed" "cannot write ${path_of[names]/<service>/$client}"
  done
}

# forget_lost_host HOST STORAGE...: records that a host which was lost has marked its copies of restored volumes as old.
forget_lost_host() {
  local storage peers
  read_volume_states
  for storage in "${@:2}"; do
    has_state "$storage" restored || continue
    peers=,${state_of[$storage.peers]},
    peers=${peers/",$1,"/,}
    peers=${peers#,}
    change_volume_state "$storage" "${peers:+restored}" "${peers%,}"
  done
  save_volume_states
}

# delete_copy STORAGE: empties a volume that is not in use.
delete_copy() {
  local storage=$1
  read_volume_states
  has_state "$storage" old incoming complete || die "$could_not_run" "$storage is not an old copy"
  require_inventory
  require_no_writer "$storage"
  if ! is_gone "$storage"; then
    directory_of "$storage"
    change_volume_state "$storage" incoming # a part of it must never count as a copy
    save_volume_states
    empty_storage "$storage"
  fi
  forget_contents "$storage"
  change_volume_state "$storage" ''
  save_volume_states
}

# --- Reports ---

# print_filled_storage STORAGE...: prints those that have files, and are neither an old nor an unfinished copy.
print_filled_storage() {
  local storage
  read_volume_states
  for storage in "$@"; do
    if [[ $storage != /* ]]; then
      has_docker_client || continue
      require_docker # otherwise the volume would seem to be missing
      inspect_volumes "$storage" || continue
    fi
    if ! has_state "$storage" old incoming complete && has_files "$storage"; then
      printf '%s\n' "$storage" >&"$report_fd"
    fi
  done
}

# Reports each volume that has a state.
report_volume_states() {
  local storage
  local -a peers
  for storage in "${marked_storage[@]}"; do
    IFS=, read -r -a peers <<<"${state_of[$storage.peers]#-}"
    report_string state "${state_of[$storage.state]}"
    report_string service "${state_of[$storage.service]}"
    report_string storage "$storage"
    report_list peers "${peers[@]}"
    report_string peer_storage "${state_of[$storage.peer_storage]}"
    print_report volume "${state_of[$storage.name]}"
  done
}

# report_mounts ID: reports the volumes of an inspected container of this deployment.
report_mounts() {
  local id=$1 name=${service_of[$1]} number storage volume_name
  for number in ${container[$id.all_mounts]}; do
    mounted_storage "$id" "$number"
    storage=$REPLY
    [[ ${container[$id.mount.$number.type]} =~ ^(bind|volume)$ && $storage != "$state_root"/* ]] || continue
    volume_name=$storage
    if is_anonymous "$storage"; then
      [[ -e ${path_of[anonymous_volumes]/<service>/$name} ]] || continue # those of jobs are not kept
      volume_name=${container[$id.mount.$number.target]}
    elif recorded_volume_name "$name" "$storage" && [[ $REPLY != - ]]; then
      volume_name=$REPLY
    fi
    report_string service "$name"
    report_string target "${container[$id.mount.$number.target]}"
    report_string storage "$storage"
    if [[ "${container[$id.mounts]} " == *" $number "* ]]; then
      report_flag is_writable
    fi
    print_report mount "$volume_name"
  done
}
