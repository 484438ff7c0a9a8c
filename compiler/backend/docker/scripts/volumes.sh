# shellcheck shell=bash
# --- Volumes ---
#
# If a data disk is not mounted, the service would start with an empty directory as if it were new. To detect this, a
# marker file next to each directory records its owner, and /var/lib/herd/volumes lists the directories that this host
# has marked.

readonly volume_index=/var/lib/herd/volumes
declare -A declared_volumes=() # the name of each writable volume, by host path or Docker volume; `-` if it holds no data
allowed_volumes=()             # set by --allow-data-change
abandoned=()                   # the volumes whose data the new container would not have

# directory PATH UID:GID MODE [file|socket] [mounted=MOUNT_POINT] [read-only] [shared=SERVICE,SERVICE...] [other-writers]
# [volume=NAME]: checks a volume, and creates its directory if it is missing. The owner and mode of an existing directory
# are never changed. The mode is 0755 if the compiler does not know the container's user.
directory() {
  local path=$1 owner=$2 word writers=$service marked=yes name=- exclusive=yes
  for word in "${@:4}"; do
    case $word in
      file) [[ -f $path ]] || die "$could_not_run" "the file $path does not exist on this host; nothing was changed" ;;
      socket) [[ -S $path ]] || die "$could_not_run" "the socket $path does not exist on this host; nothing was changed" ;;
      mounted=*) require_mounted "$path" "${word#*=}" ;;
      shared=*) writers=${word#*=} ;;
      volume=*) name=${word#*=} ;;
      read-only) marked='' ;;
      other-writers) exclusive='' ;;
    esac
  done
  # A file needs no marker, because it is never created. A read-only one needs no declaration either.
  [[ -n $marked || ! (-f $path || -S $path) ]] || return 0
  if [[ " ${*:4} " == *' file '* ]]; then
    declared_volumes[$path]=$name
    return
  fi
  if [[ ! -d $path && (-e $path || -L $path) ]]; then
    die "$could_not_run" "$path exists and is not a directory; for a file or a socket, set the volume's \`type\`"
  fi
  if [[ -n $marked ]]; then
    [[ -z $exclusive || -n ${declared_volumes[$path]-} ]] || exclusive_paths+=("$path")
    declared_volumes[$path]=$name
    require_own_path "$path"
    require_own_data "$path" "$writers,$service"
  fi
  [[ -z $marked || -z $adopting || ! -d $path ]] || require_owner "$path" "$2"
  if [[ ! -d $path ]]; then
    ! lacks_owner "$3" || owner=$(container_uid):0 || exit "$could_not_run"
    create_or_report "$path" "$owner" "$3"
  fi
  if [[ -n $marked && $mode == up ]]; then
    write_marker "$path" "${job:+${writers%%,*}}"
  fi
}

# Tests whether a new volume should belong to the container's user, whom the compiler does not know. A job must not take
# it from the service that shares it.
lacks_owner() { [[ $1 == 0755 && -n $marked && $mode == up && (-z $job || ${writers%%,*} == '(jobs)') ]]; } # MODE

require_mounted() { # PATH PLACE
  mountpoint -q -- "$2" || die "$could_not_run" "no disk is mounted at $2, which volume $1 requires; nothing was changed. Mount the disk and run this script again"
}

create_or_report() { # PATH UID:GID MODE
  if [[ $mode == up ]]; then
    make_directory "$@"
    log "created the directory $1"
  else
    log "add: the directory $1"
  fi
}

# Creates the directory under a temporary name and renames it, so an interrupted run cannot leave the wrong owner.
make_directory() {
  local temporary="$1.herd-new"
  mkdir -p -- "${1%/*}/"
  rm -rf -- "$temporary"
  mkdir -m "$3" -- "$temporary"
  chown -- "$2" "$temporary"
  mv -T -- "$temporary" "$1"
}

# Checks the owner of adopted data. Manually started containers often write as root, unlike the service.
require_owner() { # PATH UID:GID
  local owner
  owner=$(stat --format %u -- "$1")
  [[ $2 == 0:0 || $owner == "${2%:*}" ]] || die "$could_not_run" "$1 is owned by user $owner, but $service runs as user ${2%:*}; nothing was changed. Run chown -R $2 $1, then run this script again"
}

# --- Marker files ---

# Prints the path of the marker file. It is next to the directory, because some programs require an empty directory, or
# inside it if the directory is a mount point.
marker_path() { # PATH
  if mountpoint -q -- "$1"; then
    printf '%s/.herd-volume' "$1"
  else
    printf '%s/.%s.herd-volume' "${1%/*}" "${1##*/}"
  fi
}

is_known_volume() { [[ -r $volume_index/$service ]] && grep -qxF -- "$1" "$volume_index/$service"; }

require_own_data() { # PATH WRITERS
  local file marker_cluster='' marker_service='' marker_host=''
  file=$(marker_path "$1")
  if [[ -e $file ]]; then
    [[ -s $file ]] || die "$could_not_run" "marker file $file is empty, possibly after a power failure, so the owner of the data in $1 is unknown; nothing was changed. If the data belongs to $service on $host, write \`$deployment $service $host\` to the file"
    read -r marker_cluster marker_service marker_host <"$file" || true
    if [[ " ${history[*]}" != *" $marker_cluster $marker_host "* || ",$2," != *",$marker_service,"* ]]; then
      die "$could_not_run" "$1 contains data of service $marker_service on $marker_host in cluster $marker_cluster, according to $file; nothing was changed. Mount the correct disk, or remove the marker file if the data is meant for $service on $host"
    fi
    [[ -d $1 || -n $init_volume ]] || die "$could_not_run" "the data directory $1 of $service no longer exists; nothing was changed. Restore it, or use --init-volume to start $service with an empty volume"
  elif is_known_volume "$1" && [[ -z $init_volume ]]; then
    die "$could_not_run" "$service had data in $1, but the marker file $file is missing, so the disk is not mounted or is a different one; nothing was changed. Mount it, or use --init-volume to start $service with an empty volume"
  fi
}

# Writes the marker file, or updates it after a take-over. The marker of a shared volume names the first service that used
# it. A job passes the volume's main writer as OWNER, so that the marker stays valid when the job is deleted.
write_marker() { # PATH OWNER
  local file name known_as writer=${2:-$service}
  file=$(marker_path "$1")
  read -r name known_as _ <<<"${history[-1]}"
  [[ ! -e $file ]] || read -r _ writer _ <"$file" || true
  if ! has_contents "$file" "$name $writer $known_as"; then
    printf '%s\n' "$name $writer $known_as" >"$file.new"
    sync -- "$file.new" # otherwise a power failure can leave an empty file
    mv -T -- "$file.new" "$file"
  fi
  remember_volume "$1"
}

remember_volume() { # PATH
  ! is_known_volume "$1" || return 0
  mkdir -p -- "$volume_index"
  printf '%s\n' "$1" >>"$volume_index/$service"
}

# --- Named volumes ---

# named_volume NAME UID:GID MODE [driver=DRIVER] [option=KEY=VALUE]... [NOTE]...: like `directory`, for a Docker volume.
named_volume() {
  local word writers=$service marked=yes name=- exclusive=yes driver=local live
  local -a options=()
  for word in "${@:4}"; do
    case $word in
      driver=*) driver=${word#*=} ;;
      option=*) options+=("--opt=${word#*=}") ;;
      shared=*) writers=${word#*=} ;;
      volume=*) name=${word#*=} ;;
      read-only) marked='' ;;
      other-writers) exclusive='' ;;
    esac
  done
  if [[ -n $marked ]]; then
    [[ -z $exclusive ]] || exclusive_paths+=("$1")
    declared_volumes[$1]=$name
  fi
  # shellcheck disable=SC2016 # these are variables of the template
  if live=$(docker volume inspect --format '{{.Driver}}{{range $key, $value := .Options}} --opt={{$key}}={{$value}}{{end}}' "$1" 2>/dev/null); then
    # Docker would ignore the difference, and the service would stay on the previous storage.
    word=${live%% *}
    [[ ${word%:latest} == "${driver%:latest}" && (${#options[@]} == 0 || ${live#* } == "${options[*]}") ]] ||
      die "$could_not_run" "the Docker volume $1 exists with another driver or other options (see \`docker volume inspect $1\`); nothing was changed. Restore them in the source, or give the volume another name"
    [[ -z $marked || -z $exclusive ]] || require_own_volume "$1"
  elif is_known_volume "$1" && [[ -z $init_volume && $driver == local && ${#options[@]} == 0 ]]; then
    die "$could_not_run" "$service had data in the Docker volume $1, which no longer exists; nothing was changed. Restore it, or use --init-volume to start $service with an empty volume"
  elif [[ $mode != up ]]; then
    log "add: the Docker volume $1"
  else
    create_volume "$1" "$2" "$3" "$driver" "${options[@]}"
  fi
  [[ -z $marked || $mode != up ]] || remember_volume "$1"
}

# If the image has a directory at the mount point, Docker later copies its files and its owner to the empty volume.
create_volume() { # NAME UID:GID MODE DRIVER [OPTION]...
  local owner=$2 path
  ! lacks_owner "$3" || owner=$(container_uid):0 || exit "$could_not_run"
  docker_quiet volume create --driver="$4" "${@:5}" "$1" || die "$failed" "failed to create the Docker volume $1"
  log "created the Docker volume $1"
  [[ $4 == local && $# == 4 ]] || return 0
  path=$(docker volume inspect --format '{{.Mountpoint}}' "$1")
  chown -- "$owner" "$path"
}

# Exits if a Docker volume that is new to the service holds the data of another deployment.
require_own_volume() { # NAME
  local file source
  ! is_known_volume "$1" || return 0
  for file in "$owners"/*/volumes/*; do
    [[ -f $file && $file != "$owners/$deployment"/* ]] || continue
    while read -r _ source; do
      [[ $source != "$1" ]] || die "$could_not_run" "the Docker volume $1 holds data of another deployment, according to $file; nothing was changed. Give the volume another name, or set \`shared = true\`"
    done <"$file"
  done
}

# --- Protecting data ---

# Exits if a directory that is new to the service overlaps with one of another deployment.
require_own_path() { # PATH
  local file path ours theirs
  read_volume_names "$service"
  [[ -z ${volume_names[$1]-} ]] || return 0
  for file in "$owners"/*/volumes/*; do
    [[ -f $file && $file != "$owners/$deployment"/* ]] || continue
    ours=$(realpath --canonicalize-missing -- "$1")
    while read -r _ path; do
      [[ $path == /* ]] || continue
      theirs=$(realpath --canonicalize-missing -- "$path")
      [[ ($ours/ == "$theirs"/* || $theirs/ == "$ours"/*) && -e $(marker_path "$path") ]] || continue
      file=${file#"$owners"/}
      die "$could_not_run" "$1 overlaps with the data of service ${file##*/} of ${file%%/*} in $path; nothing was changed. Use another path, or remove $(marker_path "$path") if that data is no longer used"
    done <"$file"
  done
}

# record_volumes [rename]: records the declared volumes. Known paths keep their names until no rollback is possible.
record_volumes() {
  local path changed=''
  local -a lines=()
  read_volume_names "$service"
  for path in "${!declared_volumes[@]}"; do
    [[ ${volume_names[$path]-} != "${declared_volumes[$path]}" && (-n ${1-} || -z ${volume_names[$path]-}) ]] || continue
    volume_names[$path]=${declared_volumes[$path]} changed=yes
  done
  for path in "${!volume_names[@]}"; do lines+=("${volume_names[$path]} $path"); done
  [[ -z $changed ]] || write_record "$deployment/volumes/$service" "${lines[@]}"
}

# Checks the volumes without changing anything, and sets `abandoned`. The containers must have been listed.
check_volumes() {
  local i ours volume
  mode=plan directories >/dev/null
  abandoned=()
  check_anonymous_volumes
  inspect_replaced || return 0
  read_volume_names "$service"
  for ((i = 0; i < ${#live_mounts[@]}; i += 2)); do
    ours=$(mount_source "${live_mounts[i + 1]}")
    ! is_same_source "${live_mounts[i]}" "$ours" || continue
    find_data "${live_mounts[i]}" "${ours:+${declared_volumes[$ours]-}}" || continue
    [[ " ${allowed_volumes[*]} ${abandoned[*]} " == *" $volume "* ]] || abandoned+=("$volume")
  done
}

# Inspects the managed container that a run would replace. Fails if there is none, or if its change was already allowed.
inspect_replaced() {
  if exists "$service"; then
    inspect "$service"
    is_managed && [[ $live_digest != "$desired_digest" ]] && ! has_deployed_mounts || return 1
    exists "$service.prev" || return 0
  fi
  exists "$service.prev" && inspect "$service.prev" && is_managed # `repair` restores it first
}

# Refuses to abandon data. Then records the owner and creates the directories, or lists them in a dry run.
prepare_volumes() {
  check_volumes
  ((${#abandoned[@]} == 0)) ||
    die "$could_not_run" "$service would no longer have its data in volume ${abandoned[*]}; nothing was changed. Stop it and move the data, or use ${abandoned[*]/#/--allow-data-change=}"
  require_filled_volumes
  if [[ $mode == up ]]; then
    claim "$service"
    record_volumes
  fi
  directories
}
