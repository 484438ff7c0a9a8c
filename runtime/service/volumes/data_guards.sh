# shellcheck shell=bash
# Refusing to start a container without its data, or on data that it would damage.
import common/lists common/messages common/paths docker/containers docker/images docker/volumes host/data host/inventory
import host/records host/removal host/storage host/volume_states host/volume_uses service/container/containers
import service/container/definition service/container/description service/container/image service/container/options
import service/container/settings service/inputs/inputs service/inputs/secrets service/volumes/anonymous_volumes
import service/volumes/contents service/volumes/hidden_files service/volumes/markers service/volumes/versions
import service/volumes/volumes

abandoned=() # the volumes whose data the new container would not have

# Checks the volumes of a service, and sets `abandoned`. Changes nothing.
check_volumes() {
  check_declared_volumes
  find_anonymous_volumes
  find_covered_data
  find_hidden_files
  find_unmounted_data
}

# Exits if the new container would not have the service's data. The volumes must have been checked.
require_kept_data() {
  require_valid_copies
  require_declared_data
  require_no_hidden_files
  [[ -z ${options[moving]} ]] || return 0
  if ((${#abandoned[@]} > 0)); then
    die "$could_not_run" "$service would no longer have its data in volume ${abandoned[*]}; nothing was changed." \
      "Take it along with \`herdc deploy --move\`, or use $(quoted "${abandoned[@]/#/--allow-data-change=}")"
  fi
  require_filled_volumes
}

# --- Volumes that are moving ---

# Exits unless each volume of the service is the valid copy of its data. With --moving, a job may fill a volume, and a
# dry run assumes that the move succeeds.
require_valid_copies() {
  local storage marked
  local -a accepted=(restored)
  case ${options[mode]}:${options[moving]}:${job:+job} in
    plan:yes:*) return 0 ;;
    test:*) accepted+=(complete) ;;
    *:yes:job) accepted+=(incoming complete frozen) ;;
  esac

  read_volume_states
  for storage in "${volume_storage[@]}" "${anonymous_volumes[@]}"; do
    if ! is_listed frozen "${accepted[@]}" && is_frozen "$storage"; then
      die "$could_not_run" "a deployment is moving the data in $storage"
    fi
    for marked in "${marked_storage[@]}"; do
      if ! has_state "$marked" "${accepted[@]}" && is_part_of "$storage" "$marked"; then
        die_of_state "$marked"
      fi
    done
  done
}

# Exits if the source declares a move or a restore to a volume that is new here. Only herdc sees the other hosts,
# so only it can fill that volume, or know that there is nothing to move.
require_declared_data() {
  local i storage
  [[ -z $is_run_by_herdc && -z ${HERD_BOOT-} ]] || return 0 # a boot starts only what has been deployed
  for i in "${!volume_storage[@]}"; do
    storage=${volume_storage[i]}
    [[ ${volume[$i.previous]} =~ ^(move|restore)$ ]] || continue
    if is_known_volume "$storage" && { [[ -n $job ]] || exists "$service" || has_files "$storage"; }; then
      continue
    fi
    die "$could_not_run" "the source declares a ${volume[$i.previous]} of volume ${volume[$i.name]} to $storage;" \
      "nothing was changed. Run \`herdc deploy\`, or put the data in place and write \`data = \"leave\"\`." \
      "If the \`previous\` block is from an earlier change, delete it"
  done
}

# Fails a probe if require_kept_data would refuse the update. The caller judges `abandoned` itself, and a planner also
# what it can repair by a move or a restore.
require_data_in_place() {
  require_no_hidden_files
  [[ -z $is_run_by_herdc ]] || return 0
  require_valid_copies
  require_declared_data
  require_filled_volumes
}

# die_of_state STORAGE: explains why the service cannot use a volume.
die_of_state() {
  local storage=$1 name=${state_of[$1.name]}
  if has_state "$storage" old; then
    die "$could_not_run" "$storage is an old copy of volume $name, whose data has moved to" \
      "${state_of[$storage.peer_storage]} on ${state_of[$storage.peers]}; nothing was changed. Use the current source"
  fi
  die "$could_not_run" "the move or the restore of volume $name to $storage is unfinished; nothing was changed." \
    "Repeat that command"
}

# Removes those containers of the service that mount an old copy, so that no rollback can start them.
remove_outdated_containers() {
  local role storage
  for role in "${!id_of[@]}"; do
    for storage in "${marked_storage[@]}"; do
      if has_state "$storage" old && is_managed "${id_of[$role]}" && mounts_any "${id_of[$role]}" "$storage"; then
        remove_container --force "${container[${id_of[$role]}.name]}" || die "$failed" "cannot remove $role"
        break
      fi
    done
  done
  find_service_containers
}

# --- Abandoned volumes ---

# abandon VOLUME: adds a volume to `abandoned`, unless the user has allowed that.
abandon() {
  if ! is_listed "$1" "${allowed_volumes[@]}" "${abandoned[@]}"; then
    abandoned+=("$1")
  fi
}

# Finds the anonymous volumes with data at whose paths the new container has other mounts. Their name is that path.
find_covered_data() {
  local target
  for target in "${!covered_volumes[@]}"; do
    if ! is_listed "$target" "${dropped_mounts[@]}" && has_files "${covered_volumes[$target]}"; then
      abandon "$target"
    fi
  done
}

# Finds the data that the present container writes to, and that the new one would not have at the same path.
find_unmounted_data() {
  local id number storage ours
  find_replaced_container || return 0
  id=$REPLY
  read_volume_states
  for number in ${container[$id.mounts]}; do
    [[ ${container[$id.mount.$number.type]} =~ ^(bind|volume)$ ]] || continue
    mounted_storage "$id" "$number"
    storage=$REPLY
    mount_source "${container[$id.mount.$number.target]}"
    ours=$REPLY
    is_same_storage "$storage" "$ours" && continue
    has_state "$storage" old && continue
    is_listed "$storage" "${left_storage[@]}" && continue
    holds_no_data "$service" "$storage" && continue
    if find_data "$service" "$storage" "${ours:+${writable_volumes[$ours]-}}"; then
      abandon "$REPLY"
    fi
  done
}

# Returns in REPLY the managed container whose mounts the new one must have. Fails if there is none, or if the service
# already has a container with the desired definition: whatever that lacks, an earlier run has allowed.
find_replaced_container() {
  if exists "$service"; then
    inspect_role "$service"
    is_managed "$REPLY" && ! has_desired_definition "$REPLY" || return 1
    exists "$service.prev" || return 0
  fi
  exists "$service.prev" && inspect_role "$service.prev" && is_managed "$REPLY" # recovery.sh restores it first
}

# Exits if a new service may be a renamed one, whose anonymous volumes it would not receive. Does nothing while the
# image is not on this host.
require_no_former_name() {
  local file former
  [[ ! -e ${path_of[anonymous_volumes]/<service>/$service} && -z ${options[moving]} ]] || return 0
  for file in "${path_of[anonymous_volumes]%/*}"/*; do
    former=${file##*/}
    if [[ ! -e $generated_directory/core/$former.sh ]]; then
      require_no_anonymous_data "$former"
    fi
  done
}

# require_no_anonymous_data FORMER: exits if that service has data where this one would get a new anonymous volume.
require_no_anonymous_data() {
  local former=$1 target name
  local -a targets
  local -A names=()
  mapfile -t targets <<<"${image_details[$image_id.volumes]-}"
  read_anonymous_record names "$former"
  for target in "${!names[@]}"; do
    name=${names[$target]}
    is_listed "$target" "${targets[@]%/}" || continue
    if is_mount_point "$target" || is_listed "$name" "${allowed_volumes[@]}" || has_state "$name" old; then
      continue
    elif inspect_volumes "$name" && has_files "$name"; then
      die "$could_not_run" "$service would start with an empty $target, where the former service $former has data in" \
        "the Docker volume $name; nothing was changed. To rename $former, first move that data to a declared volume." \
        "If $service does not need it, use $(quoted "--allow-data-change=$name")"
    fi
  done
}

# --- Other writers ---

# running_strangers ARRAY_NAME: fills an array with the containers from outside the deployment that could write to the
# service's volumes. It is empty if no volume is exclusive.
running_strangers() {
  local -n found_ids=$1
  local id
  local -a exclusive
  found_ids=()
  exclusive_storage exclusive
  ((${#exclusive[@]} > 0)) || return 0
  for id in "${container_ids[@]}"; do
    if is_running_state "${container[$id.state]}" && [[ -z ${service_of[$id]-} ]]; then
      found_ids+=("$id")
    fi
  done
}

# require_only_writer [ID...]: exits if a running container of someone else, other than the IDs, can write to a volume.
# Two databases on one directory corrupt it, and their own lock files do not prevent that, because each container has
# its own process IDs.
require_only_writer() {
  local id number
  local -a strangers
  running_strangers strangers
  inspect_containers "${strangers[@]}" 2>/dev/null || true # a container may have ended in the meantime
  for id in "${strangers[@]}"; do
    if [[ ${container[$id.name]} != "$service" ]] && ! is_listed "$id" "$@"; then
      for number in ${container[$id.mounts]-}; do
        require_unshared_mount "$id" "$number"
      done
    fi
  done
}

# require_unshared_mount ID NUMBER: exits if a writable mount of another container overlaps with an exclusive volume.
require_unshared_mount() {
  local name=${container[$1.name]} their_volume=${container[$1.mount.$2.volume]} theirs=${container[$1.mount.$2.source]}
  local ours
  local -a exclusive
  [[ $theirs != / ]] || return 0 # a monitoring agent may mount the root directory
  if [[ -n $theirs ]]; then
    theirs=$(realpath --canonicalize-missing -- "$theirs")
  fi

  exclusive_storage exclusive
  for ours in "${exclusive[@]}"; do
    if [[ $ours == /* ]]; then
      ours=$(realpath --canonicalize-missing -- "$ours")
    fi
    if [[ $ours == "$their_volume" ]] || { [[ -n $theirs ]] && paths_overlap "$ours" "$theirs"; }; then
      die "$could_not_run" "the running container $name writes to ${their_volume:-$theirs}, so $service cannot use" \
        "$ours; nothing was changed. Stop that container, or replace it: run" \
        "\`docker rename $(quoted "$name" "$service")\` and use $(adopt_option)." \
        "If both may write there, set \`shared = true\` in the volume"
    fi
  done
}

# --- Data that another container has initialized ---

# record_volume_uses ID: records how the service's inspected container uses its volumes, once it is certain to stay.
record_volume_uses() {
  local id=$1 number name storage
  local -a lines
  local -A versions
  read_container_versions "$id" versions
  for number in ${container[$id.mounts]}; do
    mounted_storage "$id" "$number"
    storage=$REPLY lines=()
    is_anonymous "$storage" || [[ -n $storage && ${writable_volumes[$storage]--} != - ]] || continue
    for name in "${!versions[@]}"; do
      lines+=("version $name ${versions[$name]}")
    done
    add_covered_paths "$storage" lines
    writers_of "$storage"
    record_use "$storage" "$service" "$REPLY" "${lines[@]}"
  done
  update_record "${path_of[data_versions]/<service>/$service}" # the new records replace it
}

# Exits if one of `init_env` changes. If its value is the path of a delivered file, the contents are compared too.
require_same_init_env() {
  local id name wanted
  ((${#init_env[@]} > 0)) && find_initialized_container || return 0
  id=$REPLY
  for name in "${init_env[@]}"; do
    # An unmanaged container may have received the value in another way.
    is_managed "$id" || [[ -n ${container[$id.env.$name]+set} ]] || continue
    desired_variable "$id" "$name" || continue
    wanted=$REPLY
    if [[ ${container[$id.env.$name]-} != "$wanted" ]]; then
      die_of_init_change "$name"
    elif has_new_secret "$wanted"; then
      die_of_init_change "the secret in $name"
    elif any_copy_differs is_installed_config "$wanted"; then
      die_of_init_change "the file in $name"
    fi
  done
}

# desired_variable ID NAME: returns in REPLY the value of a variable in the new container. Fails if it is unset. A
# default of the new image counts only if the present container ID has the variable too.
desired_variable() {
  local id=$1 name=$2 i
  if [[ -n ${secret_values[$name]+set} ]]; then
    REPLY=${secret_values[$name]}
    return 0
  fi
  for ((i = ${#flags[@]} - 1; i >= 0; --i)); do
    if [[ ${flags[i]} == "--env=$name="* ]]; then
      REPLY=${flags[i]#*=*=}
      return 0
    fi
  done
  [[ -n ${container[$id.env.$name]+set} && -n ${image_details[$image_id.env.$name]+set} ]] || return 1
  REPLY=${image_details[$image_id.env.$name]}
}

# has_new_secret PATH: tests whether PATH in the container is a mounted secret that is about to change.
has_new_secret() { [[ $1 == /run/secrets/* ]] && any_copy_differs is_installed_secret secrets "${1#/run/secrets/}"; }

# is_installed_secret KIND NAME INDEX: tests whether an input is that secret, and the host has a copy of it.
is_installed_secret() {
  [[ ${input_kinds[$3]} == "$1" && ${input_names[$3]} == "$2" && -f ${path_of[$1]/<service>/$service}/$2 ]]
}

# is_installed_config PATH INDEX: tests whether an input is the configuration file at PATH in the container, and the
# host has a copy of it.
is_installed_config() {
  local name=${input_names[$2]}
  [[ ${input_kinds[$2]} == config && $config_directory/$name == "$1" ]] &&
    [[ -f ${path_of[config]/<service>/$service}/$name ]]
}

# die_of_init_change SUBJECT
die_of_init_change() {
  local step="make it with the program's own tools"
  if [[ $1 == *PASSWORD* && -n $password_change ]]; then
    step="run \`herdc exec $(quoted "$service") -- $password_change\`"
  fi
  die "$could_not_run" "$1 has changed, but the image of $service reads it only when it initializes its data, so the" \
    "old value would stay in effect; nothing was changed. Undo the change, or first $step and then use" \
    "$(name_init_option)"
}

# require_same_external_init_env DESCRIPTION: exits if a variable of `external_init_env` differs from that in the
# deployed DESCRIPTION, unless its location does too.
require_same_external_init_env() {
  local deployed=$1 entry name location
  [[ -z ${options[allow_init_change]} && -n $deployed ]] || return 0
  for entry in "${external_init_env[@]}"; do
    read -r name location <<<"$entry"
    if has_new_value "$name" "$deployed" && ! has_new_value "$location" "$deployed"; then
      die "$could_not_run" "$name or the secret in it has changed, but the data at $location of $service can be used" \
        "only with the previous value; nothing was changed. Undo the change, or use the new value with a new" \
        "destination. If the data does accept it, use \`herdc deploy --skip-check $(quoted "$service=HERD7053")\`"
    fi
  done
}

# has_new_value NAME DESCRIPTION: tests whether a variable differs from that in a description, or the secret that it
# holds or names is about to change.
has_new_value() {
  # A description may have a backslash before each special character of the name.
  local pattern="^([$]')?--(secret-)?env=${1//[^A-Za-z0-9_]/..?}=" present wanted
  present=$(grep -E "$pattern" <<<"$2") || true
  wanted=$(grep -E "$pattern" <<<"$desired_description") || true
  if [[ $wanted != "$present" ]]; then
    return 0
  elif [[ $wanted == --secret-env=* ]]; then
    any_copy_differs is_installed_secret env-secrets "${wanted#*=*=}"
  else
    has_new_secret "${wanted#*=*=}"
  fi
}
