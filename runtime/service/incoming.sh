# shellcheck shell=bash
# The service's part in a move of its data to this host, or to other paths. deploy/moves.sh describes the whole.
import common/lists common/messages common/report docker/client docker/images docker/volumes host/contents host/data
import host/storage host/volume_states host/volume_uses service/container/definition service/container/description
import service/container/image service/container/options service/container/settings service/volumes/anonymous_volumes
import service/volumes/data_guards service/volumes/volumes service/begin service/blockers service/decision service/surge

# Implements --receive: creates the volume at a path of the container, marks it as incoming, and reports its storage.
# A restore begins with an empty volume, and a copy continues with what an earlier attempt has left.
receive_volume_here() {
  local target=${options[receive]} storage name
  lock_and_inspect
  remove_surge kill # the test of an earlier attempt
  check_declared_volumes
  mount_source "$target"
  storage=$REPLY
  if [[ -n $storage ]]; then
    name=${writable_volumes[$storage]-}
    [[ -n $name ]] || die "$could_not_run" "$service does not write to $target"
  else
    name=$target
    name_anonymous_volume "$target"
    storage=$REPLY
  fi

  require_vacant "$storage"
  set_volume_state "$storage" incoming "$name" "$service"
  save_volume_states
  create_private_parents
  create_volumes
  if [[ $name == "$target" ]] && ! inspect_volumes "$storage"; then
    docker_quiet volume create "$storage" || die "$failed" "failed to create a Docker volume for $target"
  fi
  if is_listed "$storage" "${restored_storage[@]}"; then
    empty_storage "$storage"
  fi
  forget_contents "$storage" # it may have had data here before
  forget_uses "$storage"
  report_string storage "$storage"
  print_report volume "$name"
}

# Keeps other users as far from the volumes of --hide as they were from their old copies.
create_private_parents() {
  local path
  for path in "${hidden_storage[@]}"; do
    [[ -n ${writable_volumes[$path]-} ]] || continue # another service creates it
    (umask 077 && mkdir -p -- "${path%/*}/") || die "$failed" "failed to create the directory above $path"
  done
}

# name_anonymous_volume TARGET: returns in REPLY the recorded name of the service's volume there, or records a new one.
name_anonymous_volume() {
  local target=$1 name
  local -A names=()
  # The old host has named the path. It must not be able to replace a program in the container.
  [[ ${image_details[$image_id.volumes]-} =~ (^|$'\n')"$target"/?$'\n' ]] ||
    die "$could_not_run" "the image of $service has no volume at $target; mount one there, or pass" \
      "$(quoted "--allow-data-change=$target") to leave that data behind"
  read_anonymous_record names
  name=${names[$target]-}
  if [[ -z $name ]]; then
    name=$(head -c 32 /dev/urandom | sha256sum)
    name=${name%% *}
    names[$target]=$name
    write_anonymous_record names
  fi
  REPLY=$name
}

# require_vacant STORAGE: exits if filling it could overwrite any data but that of an earlier attempt. Before a
# restore, it moves away what a program has written since the volume was emptied.
require_vacant() {
  local storage=$1 other
  read_volume_states
  require_no_writer "$storage"
  for other in "${marked_storage[@]}"; do
    if has_state "$other" old && is_part_of "$storage" "$other"; then
      die_of_state "$other"
    fi
  done
  if has_state "$storage" incoming complete; then
    return 0
  fi
  [[ ! -f $storage ]] || die "$could_not_run" "$storage is a single file, which cannot move"
  if is_listed "$storage" "${restored_storage[@]}" && has_files "$storage" && was_emptied "$storage"; then
    set_files_aside "$storage"
    report_list notes "keeps the files that were in $storage before its restore in $REPLY"
  fi
  if [[ $storage == /* ]] || inspect_volumes "$storage"; then
    ! has_files "$storage" ||
      die "$could_not_run" "$storage already has files, or is not a plain volume; nothing was changed." \
        "Choose another path, or deploy without the move or the restore to use it as it is"
  fi
}

# --- The test ---

# Implements --test: starts the service on its complete volumes, and waits until it is healthy. It runs as the surge
# container, without ports and aliases, so the move can still be undone. --end-surge stops it, or with --kill kills it.
test_service() {
  begin_changes
  remove_surge
  decide
  require_safe_start
  if find_test_blocker; then
    report_list notes "$service was not tested before its start, because $REPLY"
  else
    require_free_ports
    trap 'remove_surge_after_failure; exit "$failed"' INT TERM HUP
    prepare_surge
    run_surge_container ||
      die "$failed" "$service does not work in its new place. If it only needs its ports, its name or a service that" \
        "starts later, pass $(service_option "$service" --skip-test); the move then cannot be undone"
  fi
  print_report service "$service"
}

# Returns in REPLY why the service gets no test, which must change only data that can be discarded.
# Fails if there is no reason.
find_test_blocker() {
  local storage
  if [[ -n ${options[skip_test]} ]]; then
    REPLY='of --skip-test'
    return 0
  elif [[ ${flag_value[network]-} =~ ^(host|container:) ]]; then
    REPLY='clients can reach it on the network of its host'
    return 0
  fi
  for storage in "${!writable_volumes[@]}" "${anonymous_volumes[@]}"; do
    if [[ ${writable_volumes[$storage]-} != - ]] && ! has_state "$storage" complete && has_files "$storage"; then
      REPLY="it also writes to $storage, which has not moved"
      return 0
    fi
  done
  return 1
}

# Exits if a program listens on a port that the service publishes, which the test would not notice otherwise.
require_free_ports() {
  local protocol endpoint at wanted
  local -a needed
  list_ports "$desired_description" '' needed
  while read -r protocol _ _ _ endpoint _; do
    at=${endpoint%:*}
    for wanted in "${needed[@]}"; do
      if ports_overlap "$wanted" "${at/#\*/0.0.0.0} $protocol ${endpoint##*:} ${endpoint##*:}"; then
        die "$failed" "another program listens on port $REPLY, which $service needs"
      fi
    done
  done < <(ss --no-header --listening --numeric --tcp --udp)
}
