# shellcheck shell=bash
# The volumes that the script declares: checking that each is the expected one, and creating those that are missing.
# The owner and the mode of an existing directory never change.
import common/lists common/messages common/paths docker/client docker/containers docker/images docker/volumes host/data
import host/markers host/ownership host/records host/volume_files service/container/adoptable
import service/container/changes service/container/containers service/container/definition service/container/image
import service/container/options service/container/settings service/volumes/disk_guards service/volumes/markers
import service/volumes/unowned_volumes

# The host path or the name of the Docker volume for each one, and its fields as ${volume[INDEX.FIELD]}:
#
#   type          directory, file, socket or named
#   name          its name in the source; `-` if it holds no data
#   owner, mode   for a new one; the mode is 0755 if the compiler does not know the container's user
#   is_writable   `yes` unless it is mounted read-only
#   is_exclusive  `yes` unless containers from outside the deployment may write to it
#   is_transient  `yes` if it may become empty in normal operation, or be left behind
#   is_replicated `yes` if the other instances of the service can fill it again
#   writers       the services that write to it, separated by commas; `(jobs)` stands for all jobs
#   giver         the other service that its marker names, if the volume is handed over
#   previous      `move`, `restore` or `leave` if the source has a `previous` block for it
#   mount_point   where its disk must be mounted; may be empty
#   driver, options   of a named volume; the options are flags of `docker volume create`, one per line
#   disk_path     its directory on the host, also that of a named volume that binds one; may be empty
#   data_path     the same, if it gets a guard on a data disk
volume_storage=()
declare -gA volume=()

declare -gA writable_volumes=() # the `name` of each volume that the service writes to, by its storage

# directory PATH UID:GID MODE [NOTE...]: declares a volume. The script's `directories` calls this.
directory() { declare_volume directory "$@"; }

# named_volume NAME UID:GID MODE [NOTE...]: does the same for a Docker volume.
named_volume() { declare_volume named "$@"; }

# declare_volume TYPE STORAGE UID:GID MODE [NOTE...]
declare_volume() {
  local storage=$2 index=${#volume_storage[@]} note key
  local -A fields=(
    [type]=$1 [name]=- [owner]=$3 [mode]=$4 [is_writable]=yes [is_exclusive]=yes [writers]=$service
    [giver]='' [mount_point]='' [driver]=local [options]='' [data_path]='' [previous]=''
    [disk_path]='' [is_transient]='' [is_replicated]=''
  )
  for note in "${@:5}"; do
    case $note in
      file | socket) fields[type]=$note ;;
      volume=*) fields[name]=${note#*=} ;;
      read-only) fields[is_writable]='' ;;
      other-writers) fields[is_exclusive]='' ;;
      transient | replicated) fields[is_$note]=yes ;;
      shared=*) fields[writers]=${note#*=} ;;
      previous=*) fields[previous]=${note#*=} ;;
      mounted=*) fields[mount_point]=${note#*=} ;;
      driver=*) fields[driver]=${note#*=} ;;
      option=*) fields[options]+=${fields[options]:+$'\n'}--opt=${note#*=} ;;
    esac
  done
  if [[ ${fields[type]} == directory ]]; then
    fields[disk_path]=$storage
  elif [[ ${fields[options]} =~ --opt=o=([^$'\n']*,)?r?bind && ${fields[options]} =~ --opt=device=(/[^$'\n']*) ]]; then
    fields[disk_path]=${BASH_REMATCH[1]}
  fi
  # Without `requires_mount`, a read-only directory may belong to the system, such as /sys.
  if [[ ${fields[name]} != - || (${fields[type]} == directory && -n ${fields[mount_point]}) ]]; then
    fields[data_path]=${fields[disk_path]}
  fi

  volume_storage+=("$storage")
  name_storage "$storage" "${fields[name]}"
  name_storage "${fields[data_path]}" "${fields[name]}"
  for key in "${!fields[@]}"; do
    volume[$index.$key]=${fields[$key]}
  done
  if [[ -n ${fields[is_writable]} ]]; then
    writable_volumes[$storage]=${fields[name]}
  fi
}

# Sets the variables above from the script.
load_volumes() {
  volume_storage=() volume=() writable_volumes=()
  directories
}

# writers_of STORAGE: returns the field `writers` in REPLY. An anonymous volume has only this service.
writers_of() {
  local i
  REPLY=$service
  for i in "${!volume_storage[@]}"; do
    if [[ ${volume_storage[i]} == "$1" ]]; then
      REPLY=${volume[$i.writers]}
    fi
  done
}

# is_exclusive_volume INDEX: tests for a directory or a Docker volume that the service writes to, and no stranger may.
is_exclusive_volume() {
  [[ -n ${volume[$1.is_writable]} && -n ${volume[$1.is_exclusive]} && ${volume[$1.type]} != file ]]
}

# exclusive_storage ARRAY_NAME: fills an array with the directories and Docker volumes that no stranger may write to.
exclusive_storage() {
  local -n found=$1
  local i
  found=()
  for i in "${!volume_storage[@]}"; do
    if is_exclusive_volume "$i"; then
      found+=("${volume_storage[i]}")
    fi
  done
}

# --- Transient volumes ---

# holds_no_data SERVICE STORAGE: tests whether a volume of that service was transient, or this script marks it so.
holds_no_data() {
  local former=$1 storage=$2 i
  if was_transient "$former" "$storage"; then
    return 0
  fi
  recorded_volume_name "$former" "$storage" || return 1
  for i in "${!volume_storage[@]}"; do
    if [[ -n ${volume[$i.is_transient]} && ${volume[$i.name]} == "$REPLY" ]]; then
      return 0
    fi
  done
  return 1
}

# is_free_to_take STORAGE: tests whether services have written to a volume, and it holds no data of any of them.
is_free_to_take() {
  local storage=$1 file has_writer=''
  for file in "${path_of[volumes]%/*}"/*; do
    recorded_volume_name "${file##*/}" "$storage" || continue
    holds_no_data "${file##*/}" "$storage" || return 1
    has_writer=yes
  done
  [[ -n $has_writer ]]
}

# Adds the volumes to `changes` that have gained or lost `transient`. Otherwise a deployment would not run this script,
# and the record would stay outdated.
find_transience_changes() {
  local i recorded
  for i in "${!volume_storage[@]}"; do
    [[ -n ${volume[$i.is_writable]} ]] || continue
    recorded=''
    if was_transient "$service" "${volume_storage[i]}"; then
      recorded=yes
    fi
    if [[ $recorded != "${volume[$i.is_transient]}" ]] && recorded_volume_name "$service" "${volume_storage[i]}"; then
      add_change "volume ${volume[$i.name]} is ${recorded:+no longer }transient"
    fi
  done
}

# Updates the record for was_transient. It keeps the former volumes, which a container may still mount.
record_transient_volumes() {
  local file=${path_of[transient_volumes]/<service>/$service} i storage
  local -a recorded=() lines=()
  if [[ -f $file ]]; then
    mapfile -t recorded <"$file"
  fi
  for storage in "${recorded[@]}"; do
    if [[ -z ${writable_volumes[$storage]-} ]]; then
      lines+=("$storage")
    fi
  done
  for i in "${!volume_storage[@]}"; do
    if [[ -n ${volume[$i.is_transient]} ]]; then
      lines+=("${volume_storage[i]}")
    fi
  done
  update_record "$file" "${lines[@]}"
}

# --- Guards ---

# Adds the missing disks without a guard to `changes` that --init-volume gives up. Otherwise a deployment would not run
# this script, and they would stay in the record.
find_given_up_disks() {
  local path
  local -a paths
  data_paths paths disk_path
  for path in "${paths[@]}"; do
    if is_given_up "$path" && find_missing_disk "$path"; then
      add_change "$path no longer needs its disk"
    fi
  done
}

# data_paths ARRAY_NAME [FIELD]: fills an array with the `data_path` of the volumes, or their FIELD, without duplicates.
data_paths() {
  local -n found_paths=$1
  local field=${2:-data_path} i
  found_paths=()
  for i in "${!volume_storage[@]}"; do
    is_listed "${volume[$i.$field]}" '' "${found_paths[@]}" || found_paths+=("${volume[$i.$field]}")
  done
}

# guard_flags ARRAY_NAME: appends the mounts of the guards that have been written. The source is a quoted field of CSV.
guard_flags() {
  local -n guarded_flags=$1
  local path target
  local -a paths
  local -A sources
  data_paths paths
  for path in "${paths[@]}"; do
    was_guarded "$path" || continue
    guard_mounts sources
    for target in "${!sources[@]}"; do
      guarded_flags+=("--mount=type=bind,\"source=${sources[$target]//\"/\"\"}\",target=$target,readonly")
    done
  done
}

# find_unguarded_path ID: returns in REPLY a directory whose guard an inspected container lacks. Fails if there is none.
find_unguarded_path() {
  local id=$1 path number target
  local -a paths
  local -A sources mounted=()
  for number in ${container[$id.guards]}; do
    mounted[${container[$id.mount.$number.target]}]=${container[$id.mount.$number.source]}
  done
  data_paths paths
  for path in "${paths[@]}"; do
    needs_guard "$path" || continue
    guard_mounts sources
    for target in "${!sources[@]}"; do
      if [[ ${mounted[$target]-} != "${sources[$target]}" ]]; then
        REPLY=$path
        return 0
      fi
    done
  done
  return 1
}

# --- Checking ---

# Exits unless each volume can be used or created. Changes nothing.
check_declared_volumes() {
  local i
  for i in "${!volume_storage[@]}"; do
    if [[ ${volume[$i.type]} == named ]]; then
      check_named_volume "$i"
    else
      check_host_path "$i"
    fi
    check_data_path "$i"
  done
}

# check_data_path INDEX: the marker of a writable directory on a data disk has already identified that disk.
check_data_path() {
  local path=${volume[$1.disk_path]}
  if [[ ${volume[$1.type]} == directory && -n ${volume[$1.is_writable]} ]] && is_on_data_disk "$path"; then
    return 0
  elif [[ -n $path ]]; then
    require_guard "$path" # a read-only one has a guard if another service writes to it, as for a backup
  fi
}

# check_host_path INDEX
check_host_path() {
  local i=$1 path=${volume_storage[$1]} type=${volume[$1.type]} mount_point=${volume[$1.mount_point]}
  local writers=${volume[$1.writers]},$service
  require_no_escape "$path"
  if [[ -n $mount_point ]] && ! mountpoint -q -- "$mount_point"; then
    die "$could_not_run" "no disk is mounted at $mount_point, which volume $path requires; nothing was changed." \
      "Mount the disk and $run_again"
  elif [[ ($type == file && ! -f $path) || ($type == socket && ! -S $path) ]]; then
    die "$could_not_run" "the $type $path does not exist on this host; nothing was changed"
  elif is_single_file "$i"; then
    return 0 # it needs no marker, because it is never created
  elif [[ ! -d $path && (-e $path || -L $path) ]]; then
    die "$could_not_run" "$path exists and is not a directory; for a file or a socket, set the volume's \`type\`"
  fi
  [[ -n ${volume[$i.is_writable]} ]] || return 0

  require_no_overlap "$path"
  if find_giver "$i" "$writers"; then
    writers+=,$REPLY
    if [[ -z $job ]]; then # a job only shares it with the service that takes it
      volume[$i.giver]=$REPLY
    fi
  fi
  require_valid_marker "$path" "$writers" "${volume[$i.name]}"
  if [[ -n $may_adopt && -d $path ]] && ! is_used_by_same_user "$path"; then
    require_write_access "$path" "${volume[$i.owner]}"
  fi
}

# find_giver INDEX WRITERS: works like find_other_writer, but fails unless the service may take the directory over.
find_giver() {
  local path=${volume_storage[$1]} writers=$2 giver
  if is_listed "${volume[$1.name]}" "${allowed_volumes[@]}"; then
    find_other_writer "$path" "$writers"
    return
  fi
  is_free_to_take "$path" && find_other_writer "$path" "$writers" || return 1
  giver=$REPLY
  # The marker of a service that has never had this path shows that the wrong disk is mounted.
  [[ $giver == '(jobs)' ]] || recorded_volume_name "$giver" "$path" || return 1
  REPLY=$giver
}

# is_single_file INDEX: a read-only file or socket need not be declared as one. Sockets are always read-only.
is_single_file() {
  local path=${volume_storage[$1]}
  [[ ${volume[$1.type]} == file || (-z ${volume[$1.is_writable]} && (-f $path || -S $path)) ]]
}

# is_used_by_same_user PATH: tests whether the present container mounts a directory for writing, as the service's user.
is_used_by_same_user() {
  local path=$1 id=${id_of[$service]-} number
  [[ -n $id ]] && inspect_containers "$id" || return 1
  [[ ${container[$id.user]-} == "${flag_value[user]:-${image_details[$image_id.user]-}}" ]] || return 1
  for number in ${container[$id.mounts]}; do
    if is_same_storage "${container[$id.mount.$number.source]}" "$path"; then
      return 0
    fi
  done
  return 1
}

# require_write_access PATH UID:GID: exits if that user cannot create files in a directory with adopted data. Manually
# started containers often write as root, unlike the service.
require_write_access() {
  local path=$1 user=$2 owner group mode permissions
  read -r owner group mode < <(stat --dereference --format '%u %g %a' -- "$path")
  if [[ ${user%:*} == 0 || ${user%:*} == "$owner" ]]; then
    return 0
  elif [[ ${user#*:} == "$group" ]] || is_listed "--group-add=$group" "${flags[@]}"; then
    permissions=$((8#$mode >> 3))
  else
    permissions=$((8#$mode))
  fi
  (((permissions & 3) == 3)) ||
    die "$could_not_run" "$path is owned by user $owner, but $service runs as user ${user%:*}, who cannot write" \
      "to it; nothing was changed. Run chown -R $user $path, then $run_again"
}

# require_no_overlap PATH: exits if a directory that is new to the service overlaps with one of another deployment.
require_no_overlap() {
  local path=$1 file other ours theirs
  local -a markers volume_records
  if recorded_volume_name "$service" "$path"; then
    return 0
  fi
  list_files volume_records volumes
  for file in "${volume_records[@]}"; do
    [[ -f $file && $file != "${path_of[records]}"/* ]] || continue
    ours=$(realpath --canonicalize-missing -- "$path")
    while read -r _ other; do
      [[ $other == /* ]] || continue
      theirs=$(realpath --canonicalize-missing -- "$other")
      paths_overlap "$ours" "$theirs" || continue
      find_markers "$other" markers || continue
      file=${file#"$owners"/}
      die "$could_not_run" "$path overlaps with the data of service ${file##*/} of ${file%%/*} in $other;" \
        "nothing was changed. Use another path, or remove ${markers[*]} if that data is no longer used"
    done <"$file"
  done
}

# check_named_volume INDEX
check_named_volume() {
  local i=$1 name=${volume_storage[$1]} driver=${volume[$1.driver]} wanted_options=${volume[$1.options]//$'\n'/ }
  if ! inspect_volumes "$name"; then
    # Only a plain local volume holds its data itself. Any other one can be created again.
    if is_known_volume "$name" && ! may_be_empty "$name" && [[ $driver == local && -z $wanted_options ]]; then
      die "$could_not_run" "$service had data in the Docker volume $name, which no longer exists;" \
        "nothing was changed. Restore it, or use $(init_option "$name") to start $service with an empty volume"
    fi
    return 0
  fi

  # Docker would ignore the difference, and the service would stay on the previous storage.
  if [[ ${docker_volume[$name.driver]%:latest} != "${driver%:latest}" ]] ||
    [[ -n $wanted_options && ${docker_volume[$name.options]} != "$wanted_options" ]]; then
    die "$could_not_run" "the Docker volume $name exists with another driver or other options" \
      "(see \`docker volume inspect $(quoted "$name")\`); nothing was changed." \
      "Restore them in the source, or give the volume another name"
  fi
  if [[ -n ${volume[$i.is_writable]} && -n ${volume[$i.is_exclusive]} ]]; then
    require_own_volume "$name"
  fi
}

# require_own_volume NAME: exits if a Docker volume that is new to the service holds the data of another deployment.
require_own_volume() {
  local name=$1 file other
  local -a volume_records
  if is_known_volume "$name"; then
    return 0
  fi
  list_files volume_records volumes
  for file in "${volume_records[@]}"; do
    [[ -f $file && $file != "${path_of[records]}"/* ]] || continue
    while read -r _ other; do
      [[ $other != "$name" ]] ||
        die "$could_not_run" "the Docker volume $name holds data of another deployment, according to $file;" \
          "nothing was changed. Give the volume another name, or set \`shared = true\`"
    done <"$file"
  done
}

# --- Creating ---

# is_missing_volume INDEX
is_missing_volume() {
  if [[ ${volume[$1.type]} == named ]]; then
    ! inspect_volumes "${volume_storage[$1]}"
  else
    [[ ! -e ${volume_storage[$1]} ]]
  fi
}

# Logs what create_volumes would create.
log_missing_volumes() {
  local i
  for i in "${!volume_storage[@]}"; do
    is_missing_volume "$i" || continue
    if [[ ${volume[$i.type]} == named ]]; then
      log "add: the Docker volume ${volume_storage[i]}"
    else
      log "add: the directory ${volume_storage[i]}"
    fi
  done
}

# Claims the service, and then records, creates, marks and guards its volumes. They must have been checked.
create_volumes() {
  local i path
  local -a paths
  claim "$service"
  record_volumes keep_names
  record_transient_volumes
  for i in "${!volume_storage[@]}"; do
    if is_missing_volume "$i"; then
      create_volume "$i"
    fi
    [[ -n ${volume[$i.is_writable]} ]] || continue
    case ${volume[$i.type]} in
      named) remember_volume "${volume_storage[i]}" ;;
      directory) write_markers "${volume_storage[i]}" "$(first_writer "$i")" "${volume[$i.giver]}" ;;
    esac
    if belongs_to_image_user "$i"; then
      own_noted_volume "${volume_storage[i]}"
    fi
  done
  data_paths paths
  for path in "${paths[@]}"; do
    write_guard "$path"
  done
  data_paths paths disk_path
  for path in "${paths[@]}"; do
    record_disk "$path"
  done
}

# first_writer INDEX: prints the name for a new marker. A job names the volume's main writer, so that the marker stays
# valid when the job is deleted.
first_writer() {
  if [[ -n $job ]]; then
    echo "${volume[$1.writers]%%,*}"
  else
    echo "$service"
  fi
}

# belongs_to_image_user INDEX: tests whether a new volume should belong to a user that only the image knows. A job must
# not take a volume from the service that shares it.
belongs_to_image_user() {
  local i=$1
  [[ ${volume[$i.mode]} == 0755 && -n ${volume[$i.is_writable]} ]] || return 1
  [[ -z $job || ${volume[$i.writers]%%,*} == '(jobs)' ]]
}

# create_volume INDEX
create_volume() {
  local i=$1 storage=${volume_storage[$1]} owner=${volume[$1.owner]}
  if belongs_to_image_user "$i"; then
    owner=$(container_uid):0 || exit "$could_not_run"
  elif [[ ${volume[$i.mode]} == 0755 && ${#guarded_volumes[@]} != 0 && -z ${volume[$i.options]} ]]; then
    note_unowned_volume "$storage"
  fi
  if [[ ${volume[$i.type]} == named ]]; then
    create_docker_volume "$storage" "$owner" "${volume[$i.driver]}" "${volume[$i.options]}"
    log "created the Docker volume $storage"
  else
    create_directory "$storage" "$owner" "${volume[$i.mode]}"
    log "created the directory $storage"
  fi
}

# create_directory PATH UID:GID MODE: uses a temporary name, so that an interrupted run cannot leave the wrong owner.
create_directory() {
  local path=$1 temporary=$1.herd-new
  mkdir -p -- "${path%/*}/"
  rm -rf -- "$temporary"
  mkdir -m "$3" -- "$temporary"
  chown -- "$2" "$temporary"
  mv -T -- "$temporary" "$path"
  sync -- "${path%/*}/" # the barriers of a script leave out the data disks
}

# create_docker_volume NAME UID:GID DRIVER OPTIONS: if the image has a directory at the mount point, Docker later copies
# its files and its owner to the empty volume.
create_docker_volume() {
  local name=$1 owner=$2 driver=$3
  local -a option_flags=()
  if [[ -n $4 ]]; then
    mapfile -t option_flags <<<"$4"
  fi
  { docker_quiet volume create --driver="$driver" "${option_flags[@]}" "$name" && inspect_volumes "$name"; } ||
    die "$failed" "failed to create the Docker volume $name"
  if [[ $driver == local && ${#option_flags[@]} == 0 ]]; then
    chown -- "$owner" "${docker_volume[$name.mountpoint]}"
  fi
}

# record_volumes keep_names|rename: adds the writable volumes to the host's records. Known storage keeps its name until
# no rollback is possible.
record_volumes() {
  local renaming=$1 file=${path_of[volumes]/<service>/$service} name storage has_changed=''
  local -A names=()
  local -a lines=()
  if [[ -f $file ]]; then
    while read -r name storage; do
      [[ -n $storage ]] || continue
      names[$storage]=$name
    done <"$file"
  fi

  for storage in "${!writable_volumes[@]}"; do
    name=${writable_volumes[$storage]}
    if [[ -z ${names[$storage]-} || ($renaming == rename && ${names[$storage]} != "$name") ]]; then
      names[$storage]=$name
      has_changed=yes
    fi
  done
  [[ -n $has_changed ]] || return 0
  for storage in "${!names[@]}"; do
    lines+=("${names[$storage]} $storage")
  done
  write_record "${path_of[volumes]/<service>/$service}" "${lines[@]}"
}
