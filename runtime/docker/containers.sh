# shellcheck shell=bash
# The table of this host's containers. One `docker ps` lists them, and one `docker container inspect` adds the details
# of any number of them. The functions that change a container keep the table up to date.
import common/paths common/session_cache docker/client

container_ids=()               # all containers, the newest first
declare -gA container_named=() # the ID of each name

# The facts about each container, as ${container[ID.FIELD]}. list_containers sets these fields:
#
#   name, state         such as `web` and `running`
#   reference           the image, as `docker ps` shows it
#   service_label       the label org.herdc.service, as a JSON string
#
# inspect_containers adds the simple fields of container.template, and these:
#
#   is_inspected        `yes`, until the container is changed
#   networks            " NAME=NETWORK_ID " for each network
#   ip, ip.NETWORK      the address on its first network, and on each one
#   env.NAME            a variable
#   label.NAME          a label
#   mounts              the numbers of its writable mounts, such as "0 2", apart from any tmpfs and herdc's /etc/hosts
#   all_mounts          the same with the read-only ones, apart from the guards
#   guards              those of the mounts below `guard_targets`; see service/volumes/disk_guards.sh
#   mount.NUMBER.FIELD  the `type`, `source` and `target` of a mount, and the `volume` if it is a Docker volume
declare -gA container=()

readonly guard_targets=/.herd-disks

# list_containers [--keep-details]: fills the table again. Fails if Docker does not respond, and then returns its error
# in REPLY. The option keeps the details of each container that still has its name and its state.
list_containers() {
  local format='{{.ID}} {{.Names}} {{.State}} {{.Image}} {{json (.Label "org.herdc.service")}}'
  local listing id names name state reference label
  if ! listing=$(exec timeout 60 docker ps --all --no-trunc --format "$format" 2>&1 </dev/null); then
    REPLY=$listing
    return 1
  fi

  container_ids=() container_named=()
  if [[ ${1-} != --keep-details ]]; then
    container=()
  fi
  while read -r id names state reference label; do
    [[ $id =~ ^[0-9a-f]{64}$ ]] || continue # a warning of the client
    # A linked container also has its aliases in the list: `other/alias,web`.
    for name in ${names//,/ }; do
      [[ $name == */* ]] || break
    done
    if [[ ${container[$id.name]-} != "$name" || ${container[$id.state]-} != "$state" ]]; then
      forget_details "$id"
    fi
    add_container "$id" "$name" "$state"
    container[$id.reference]=$reference
    container[$id.service_label]=$label
  done <<<"$listing"
}

# add_container ID NAME STATE: adds a row to the table.
add_container() {
  local id=$1 name=$2
  container_ids+=("$id")
  container_named[$name]=$id
  container[$id.name]=$name
  container[$id.state]=$3
}

# is_running_state STATE: tests whether a container in this state has a process, or will have one by itself.
is_running_state() { [[ $1 == running || $1 == paused || $1 == restarting ]]; }

# describe_exit ID: returns in REPLY how an inspected container has ended. Its `exit_code` is a number, or `oom`.
describe_exit() {
  REPLY="exit code ${container[$1.exit_code]}"
  if [[ ${container[$1.exit_code]} == oom ]]; then
    REPLY='out of memory'
  fi
}

# has_finished ID: tests whether an inspected container has exited with status 0 by itself.
has_finished() {
  local id=$1
  [[ ${container[$id.state]} == exited && ${container[$id.exit_code]} == 0 ]] || return 1
  has_stop_flag "$id" false
}

# has_stop_flag ID true|false: tests what Docker has noted about the last exit. Many programs exit with status 0 on
# `docker stop`, which the API does not tell apart. Source: HasBeenManuallyStopped in moby's daemon/kill.go.
has_stop_flag() {
  local id=$1 value=$2
  docker_setting DockerRootDir && grep -qsF "\"HasBeenManuallyStopped\":$value" "$REPLY/containers/$id/config.v2.json"
}

# --- Inspecting ---

# inspect_containers ID...: adds the details of those containers that lack them. Fails if one cannot be inspected, for
# example because it has just been removed; the others are still added.
inspect_containers() {
  local id details template status=0
  local -a missing=()
  for id in "$@"; do
    if [[ -z ${container[$id.is_inspected]-} ]]; then
      missing+=("$id")
    fi
  done
  ((${#missing[@]} > 0)) || return 0

  template=${runtime_files['docker/container.template']}
  details=$(exec docker container inspect --format "$template" "${missing[@]}") || status=$?
  read_container_details <<<"$details"
  return "$status"
}

# forget_details ID: makes the next inspect_containers ask Docker again, because the container may have changed.
forget_details() { container[$1.is_inspected]=''; }

# reinspect_container ID
reinspect_container() {
  forget_details "$1"
  inspect_containers "$1"
}

# Reads the output of container.template from the standard input.
read_container_details() {
  local id='' field value
  while read -r field value; do
    case $field in
      '') ;;
      id) begin_container_details "$value" && id=$value ;;
      network) read_container_network "$id" "$value" ;;
      mount) read_container_mount "$id" "$value" ;;
      env) url_decode "$value" && container[$id.env.${REPLY%%=*}]=${REPLY#*=} ;;
      label) url_decode "${value#*,}" && container[$id.label.${value%%,*}]=$REPLY ;;
      created_from | user) url_decode "$value" && container[$id.$field]=$REPLY ;;
      *) container[$id.$field]=$value ;;
    esac
  done
}

# begin_container_details ID: empties the fields that are collected from several lines.
begin_container_details() {
  local id=$1 field
  for field in networks ip mounts all_mounts guards; do
    container[$id.$field]=''
  done
  container[$id.is_inspected]=yes
}

# read_container_network ID NAME,NETWORK_ID,ADDRESS
read_container_network() {
  local id=$1 name network_id ip
  IFS=, read -r name network_id ip <<<"$2"
  container[$id.networks]+=" $name=$network_id "
  container[$id.ip.$name]=$ip
  container[$id.ip]=${container[$id.ip]:-$ip}
}

# read_container_mount ID TYPE,IS_WRITABLE,VOLUME,SOURCE,TARGET
read_container_mount() {
  local id=$1 type is_writable volume source target number
  local -a earlier
  IFS=, read -r type is_writable volume source target <<<"$2"
  read -r -a earlier <<<"${container[$id.all_mounts]}${container[$id.guards]}"
  number=${#earlier[@]}

  container[$id.mount.$number.type]=$type
  url_decode "$volume" && container[$id.mount.$number.volume]=$REPLY
  url_decode "$source" && container[$id.mount.$number.source]=$REPLY
  url_decode "$target" && container[$id.mount.$number.target]=$REPLY
  if [[ $is_writable != true && $REPLY == "$guard_targets"/* ]]; then
    container[$id.guards]+=" $number"
  else
    container[$id.all_mounts]+=" $number"
  fi
  if [[ $is_writable == true && ${container[$id.mount.$number.source]%/*} != "${path_of[mounted_names]%/*}" ]]; then
    container[$id.mounts]+=" $number"
  fi
}

# mounted_storage ID NUMBER: returns the Docker volume or else the host path of a mount in REPLY.
mounted_storage() { REPLY=${container[$1.mount.$2.volume]:-${container[$1.mount.$2.source]}}; }

# container_arguments ID ARRAY_NAME: fills an array with the arguments that follow the image.
container_arguments() { container_list "$1" arguments "$2"; }

# container_list ID FIELD ARRAY_NAME: fills an array with the words of `arguments`, `check_test` or `shell`.
container_list() {
  local -n result=$3
  local rest=${container[$1.$2]}
  result=()
  while [[ -n $rest ]]; do
    url_decode "${rest%%,*}"
    result+=("$REPLY")
    rest=${rest#*,}
  done
}

# print_mount_points ID: prints the paths in a container at which Docker has mounted or created something.
print_mount_points() {
  # shellcheck disable=SC2016 # these are variables of the template
  local tmpfs='{{range $path, $options := .HostConfig.Tmpfs}}{{println $path}}{{end}}'
  docker container inspect --format "{{range .Mounts}}{{println .Destination}}{{end}}$tmpfs{{.Config.WorkingDir}}" "$1"
}

# await_container_event ID SECONDS: waits until a new container stops or has a first verdict of its health check, for
# at most SECONDS. It may also return early.
await_container_event() {
  local id=$1 seconds=$2 events
  exec {events}< <(
    close_inherited_descriptors
    exec timeout "$((seconds + 1))" docker events --since=1 --filter "container=$id" \
      --filter event=health_status --filter event=die 2>/dev/null </dev/null
  )
  local listener=$!
  read -r -t "$seconds" -u "$events" _ || true
  kill -- "-$listener" "$listener" 2>/dev/null || true # the group too, because Rust's timeout passes no signal on
  exec {events}<&-
}

# Keeps a background process from holding the locks of a script that has been killed.
close_inherited_descriptors() {
  local path descriptor
  for path in /dev/fd/*; do
    descriptor=${path##*/}
    if ((descriptor > 2)); then
      exec {descriptor}>&-
    fi
  done
}

# --- Changing ---

# change_container COMMAND [OPTION...] NAME: runs a command such as `docker stop`, which outdates the details.
change_container() {
  local name=${*: -1}
  forget_details "${container_named[$name]:-$name}"
  docker_quiet "$@"
}

# disable_restart NAME...: keeps Docker from starting containers again. Its update fails if one crashes meanwhile.
disable_restart() {
  change_container update --restart=no "$@" 2>/dev/null || change_container update --restart=no "$@"
}

# rename_container NAME NEW_NAME
rename_container() {
  local name=$1 new_name=$2
  local id=${container_named[$name]-}
  set_cached "process.$name" '' # see processes.sh
  docker_quiet rename "$name" "$new_name" || return 1
  container_named[$name]=''
  container_named[$new_name]=$id
  container[$id.name]=$new_name
}

# forget_container NAME: deletes the row of a container that has been removed; see host/removal.sh.
forget_container() {
  local name=$1 id
  local -a remaining=()
  for id in "${container_ids[@]}"; do
    if [[ $id != "${container_named[$name]-}" ]]; then
      remaining+=("$id")
    fi
  done
  container_ids=("${remaining[@]}")
  container_named[$name]=''
}
