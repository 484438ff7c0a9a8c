#!/bin/bash
# A fake `docker` for the unit tests of the runtime; see tests/runtime/README.md. It needs no engine, and starts no
# process except to create or delete the directory of a volume.
#
# It imitates Docker 20.10: the commands and flags of https://docs.docker.com/reference/cli/docker/, and the errors of
# moby/moby in daemon/{names,delete,rename,update,start}.go, daemon/daemon_unix.go and volume/mounts/validate.go. It has
# no template engine. It recognizes the formats of runtime/docker, and exits with status 99 on any other one.
#
# The state is the array `db`. Each change appends an assignment to a file, so concurrent calls lose nothing.
#
#   containers, images   the IDs, the newest first
#   name.NAME, ref.REF   the ID of a container or an image
#   ID.FIELD             the fields of container.template or image.template, and `env.NAME`, `label.NAME`, `flags` (one
#                        per line), `networks`, `ports`, `logs` and `diff`
#   network.NAME         its ID
#   volume.NAME          its driver; `volume.NAME.options` has its options
#   info.FIELD           a field of `docker info`
# shellcheck disable=SC2317 # many functions are called through variables
export LC_ALL=C
set -f
declare -A db=([info.LiveRestoreEnabled]=true [info.SwapLimit]=true [info.DriverStatus]='[[Backing Filesystem extfs]]')
state_file=$FAKE/docker.state
volume_root=$HERD_ROOT/var/lib/docker/volumes
# shellcheck source=/dev/null
source "$state_file"

# put KEY VALUE [KEY VALUE]...
put() {
  local text=''
  while (($# > 0)); do
    db[$1]=$2
    text+="db[${1@Q}]=${2@Q} "
    shift 2
  done
  echo "$text" >>"$state_file"
}

fail() {
  echo "Error response from daemon: $*" >&2
  exit 1
}

give_up() {
  echo "the fake docker does not support: $call" | tee -a "$FAKE/unsupported" >&2
  exit 99
}

# Returns a new ID in REPLY. Its first twelve digits are unique too.
new_id() {
  put count "$((${db[count]:-0} + 1))"
  printf -v REPLY 'c%011x%052d' "${db[count]}" 0
}

# Returns the time in REPLY. Its fraction makes each one later than the one before.
now() {
  put ticks "$((${db[ticks]:-0} + 1))"
  TZ=UTC printf -v REPLY '%(%FT%T)T.%09dZ' -1 "${db[ticks]}"
}

# urlquery TEXT: returns in REPLY what the function of Go's templates prints.
urlquery() {
  local code
  REPLY=${1//%/%25}
  while [[ $REPLY =~ [^A-Za-z0-9_.~%\ -] ]]; do
    printf -v code %%%02X "'${BASH_REMATCH[0]}"
    REPLY=${REPLY//"${BASH_REMATCH[0]}"/$code}
  done
  REPLY=${REPLY// /+}
}

# parse WORD...: sets `flags`, `flag` (the last value of each, by name) and `operands`. Flags precede the operands.
parse() {
  declare -gA flag=()
  flags=()
  while [[ ${1-} == -* ]]; do
    case $1 in
      --format | --filter | --tail | --input | --time | --output) set -- "$1=$2" "${@:3}" ;;
      --label | --tag | --iidfile | --file) set -- "$1=$2" "${@:3}" ;;
      --*=*) ;;
      *) set -- "$1=true" "${@:2}" ;;
    esac
    flags+=("$1")
    flag[${1%%=*}]=${1#*=}
    shift
  done
  operands=("$@")
}

# for_each_operand FUNCTION: like Docker, continues after an error, and fails at the end.
for_each_operand() {
  local operand status=0
  for operand in "${operands[@]}"; do
    "$1" "$operand" || status=1
  done
  return "$status"
}

# complain TEXT: prints an error, and fails.
complain() { echo "Error response from daemon: $*" >&2 && false; }

# --- Images ---

# find_image NAME: sets `image`.
find_image() {
  image=${db[ref.$1]-}
  if [[ -z $image || "${db[images]-} " != *" $image "* ]]; then
    complain "No such image: $1"
  fi
}

# add_image REFERENCE [FIELD=VALUE...]: also accepts id=ID, env.NAME=VALUE, label.NAME=VALUE and volumes=PATHS.
add_image() {
  local field
  new_id
  image=sha256:$REPLY
  if [[ ${2-} == id=* ]]; then
    image=${2#id=}
  fi
  put images " $image${db[images]-}" "ref.$1" "$image" "ref.$image" "$image"
  for field in "${@:2}"; do
    put_field "$image" "${field%%=*}" "${field#*=}"
  done
}

# put_field ID FIELD VALUE: also keeps the variables and the labels as the templates print them, in the field `lines`.
put_field() {
  local id=$1 field=$2 value=$3 line
  case $field in
    env.*) urlquery "${field#env.}=$value" && line="env $REPLY" ;;
    label.*) urlquery "$value" && line="label ${field#label.},$REPLY" ;;
    *) put "$id.$field" "$value" && return ;;
  esac
  put "$id.$field" "$value" "$id.lines" "${db[$id.lines]-}$line"$'\n'
}

inspect_image() {
  find_image "$1" || return
  case ${flag[--format]-} in
    'id {{.ID}}'*)
      urlquery "${db[$image.user]-}"
      printf 'id %s\nuser %s\nhas_check %s\n%s' "$image" "$REPLY" "${db[$image.has_check]-}" "${db[$image.lines]-}"
      urlquery "${db[$image.digests]-}"
      printf 'size %s\ndigests %s\n' "${db[$image.size]:-1000}" "$REPLY"
      if [[ -n ${db[$image.volumes]-} ]]; then
        urlquery "${db[$image.volumes]// /$'\n'}"$'\n'
        echo "volumes $REPLY"
      fi
      ;;
    '{{.Id}}' | '{{.ID}}') echo "$image" ;;
    *RootFS.Layers*) echo "=${db[$image.layers]-}" ;;
    *) give_up ;;
  esac
}

# An image counts as untagged unless it has the field `tag`.
list_images() {
  for image in ${db[images]-}; do
    if [[ ${flag[--format]-} == '{{.ID}} {{.Tag}}' ]]; then
      echo "$image ${db[$image.tag]:-<none>}"
    elif [[ ${flag[--filter]-} != label=* || -n ${db[$image.label.${flag[--filter]#label=}]-} ]]; then
      echo "$image"
    fi
  done
}

remove_image() {
  find_image "$1" || return
  put "ref.$1" ''
  if [[ $1 == "$image" ]]; then
    put images "${db[images]/ $image/}"
  fi
}

# push_image REFERENCE: every push yields the digest sha256:dddd000...
push_image() {
  find_image "$1" || return
  printf -v REPLY '%s@sha256:dddd%060d ' "${1%:*}" 0
  put "$image.digests" "${db[$image.digests]-}$REPLY"
}

print_version() {
  local field=${flag[--format]//[\{\}.]/}
  if [[ $field == ServerArch ]]; then
    echo "${db[info.$field]:-amd64}"
  else
    echo "${db[info.$field]:-20.10.24}"
  fi
}

# --- Volumes and networks ---

# create_volume NAME [DRIVER [OPTIONS]]
create_volume() {
  [[ -z ${db[volume.$1]-} ]] || return 0
  put "volume.$1" "${2:-local}" "volume.$1.options" "${3-}"
  mkdir -p "$volume_root/$1/_data"
}

remove_volume() { put "volume.$1" '' && rm -rf "${volume_root:?}/$1"; }

list_volumes() {
  local path
  set +f
  for path in "$volume_root"/*; do
    if [[ -n ${db[volume.${path##*/}]-} ]]; then
      echo "${path##*/}"
    fi
  done
}

inspect_volume() {
  local option device='' options=''
  [[ -n ${db[volume.$1]-} ]] || complain "get $1: no such volume" || return
  for option in ${db[volume.$1.options]}; do
    urlquery "${option#*=}"
    options+=+--opt=${option%%=*}=$REPLY
    if [[ $option == device=* ]]; then
      device=$REPLY
    fi
  done
  urlquery "$volume_root/$1/_data"
  echo "$1,${db[volume.$1]},$REPLY,$device,$options"
}

# all_values FLAG: returns the values of a repeatable flag in REPLY, separated by spaces.
all_values() {
  local word
  REPLY=''
  for word in "${flags[@]}"; do
    if [[ $word == "$1="* ]]; then
      REPLY+=" ${word#*=}"
    fi
  done
}

require_network() { [[ $1 =~ ^(host|none|bridge)$ || -n ${db[network.$1]-} ]] || fail "network $1 not found"; }

docker_network() {
  local name=${operands[0]}
  if [[ $1 == create ]]; then
    [[ -z ${db[network.$name]-} ]] || fail "network with name $name already exists"
    new_id
    put "network.$name" "$REPLY"
    return
  fi

  require_network "$name"
  case $1:${flag[--format]-} in
    'inspect:{{.Id}}') echo "${db[network.$name]-$name}" ;;
    inspect:*driver.mtu*) echo 1500 ;;
    inspect:*bridge.name*) echo docker0 ;;
    inspect:*Gateway*) echo 172.17.0.1 ;;
    rm:) put "network.$name" '' ;;
    connect:)
      find_container "${operands[1]}" &&
        put "$id.networks" "${db[$id.networks]} $name" "$id.network.$name" "${db[network.$name]-$name}"
      ;;
    disconnect:) find_container "${operands[1]}" && put "$id.networks" "${db[$id.networks]/ $name/}" ;;
    *) give_up ;;
  esac
}

# --- Creating containers ---

# find_container NAME|ID: sets `id`.
find_container() {
  id=${db[name.$1]:-$1}
  if [[ -z ${db[$id.name]-} ]]; then
    complain "No such container: $1"
  fi
}

require_free_name() { [[ -z ${db[name.$1]-} ]] || fail "Conflict. The container name \"/$1\" is already in use"; }

# to_number FLAG DEFAULT: returns a size in bytes, or --cpus in billionths, in REPLY.
to_number() {
  local value=${flag[$1]-}
  case $1:$value in
    *:) REPLY=$2 ;;
    --cpus:*) printf -v REPLY %.0f "${value}e9" ;;
    *k) REPLY=$((${value%k} * 1024)) ;;
    *m) REPLY=$((${value%m} * 1024 ** 2)) ;;
    *g) REPLY=$((${value%g} * 1024 ** 3)) ;;
    *) REPLY=${value%b} ;;
  esac
}

# Applies the flags that `docker update` shares with `docker create`.
set_limits() {
  local memory swap
  to_number --memory "${db[$id.memory]:-0}" && memory=$REPLY
  to_number --memory-swap "${db["$id.memory-swap"]:-$((2 * memory))}" && swap=$REPLY
  ((swap == -1 || swap >= memory)) || fail "Memory limit should be smaller than already set memoryswap limit"
  to_number --cpus "${db[$id.cpus]:-0}"
  put "$id.memory" "$memory" "$id.memory-swap" "$swap" "$id.cpus" "$REPLY" \
    "$id.restart" "${flag[--restart]:-${db[$id.restart]:-no}}"
}

# add_mount CSV
add_mount() {
  local rest=$1, field line volume='' source is_writable=true
  local -A mount=([type]=volume)
  while [[ $rest =~ ^(\"(([^\"]|\"\")*)\"|([^,]*)), ]]; do
    rest=${rest:${#BASH_REMATCH[0]}}
    field=${BASH_REMATCH[2]//\"\"/\"}${BASH_REMATCH[4]}
    mount[${field%%=*}]=${field#*=}
  done

  source=${mount[source]-}
  if [[ ${mount[type]} == volume ]]; then
    new_id
    volume=${source:-$REPLY}
    source=$volume_root/$volume/_data
    create_volume "$volume"
    put "$id.volumes" "${db[$id.volumes]-} ${mount[source]:+=}$volume" # `=` marks one that `rm --volumes` keeps
  elif [[ ! -e $source ]]; then
    fail "invalid mount config for type \"bind\": bind source path does not exist: $source"
  fi
  if [[ -n ${mount[readonly]-} ]]; then
    is_writable=false
  fi

  urlquery "$source" && line="mount ${mount[type]},$is_writable,$volume,$REPLY"
  urlquery "${mount[target]}"
  put "$id.mounts" "${db[$id.mounts]-}$line,$REPLY"$'\n' "$id.targets" "${db[$id.targets]-}${mount[target]}"$'\n' \
    "$id.mount.${mount[target]}" "${volume:-$source}"
}

# add_variable NAME[=VALUE]
add_variable() {
  if [[ $1 == *=* ]]; then
    put_field "$id" "env.${1%%=*}" "${1#*=}"
  elif [[ -v $1 ]]; then
    put_field "$id" "env.$1" "${!1}"
  fi
}

# Creates a container from `flags` and `operands`, and sets `id`.
create_container() {
  local word value arguments='' ports='' name=${flag[--name]:-unnamed_$$} network=${flag[--network]:-bridge}
  find_image "${operands[0]}" || exit 1
  require_free_name "$name"
  new_id
  id=$REPLY
  put "$id.lines" "${db[$image.lines]-}"
  for word in "${flags[@]}"; do
    value=${word#*=}
    case $word in
      --env=*) add_variable "$value" ;;
      --env-file=*) while IFS= read -r word; do add_variable "$word"; done <"$value" ;;
      --label=*) put_field "$id" "label.${value%%=*}" "${value#*=}" ;;
      --mount=*) add_mount "$value" ;;
      --tmpfs=*) put "$id.targets" "${db[$id.targets]-}${value%%:*}"$'\n' ;;
      --publish=*) value=${value%:*} && ports+=" ${value##*:}" ;;
    esac
  done
  for word in ${db[$image.volumes]-}; do
    if [[ -z ${db[$id.mount.$word]-} ]]; then
      add_mount "target=$word"
    fi
  done
  for word in "${operands[@]:1}"; do
    urlquery "$word"
    arguments+=$REPLY,
  done

  set_limits
  if [[ -z ${flag['--no-healthcheck']-} && -n ${flag['--health-cmd']-}${db[$image.has_check]-} ]]; then
    put "$id.has_check" yes
  fi
  printf -v value '%s\n' "${flags[@]}"
  now
  put "$id.name" "$name" "name.$name" "$id" containers " $id${db[containers]-}" "$id.state" created \
    "$id.created" "$REPLY" "$id.image" "$image" "$id.reference" "${operands[0]}" "$id.arguments" "$arguments" \
    "$id.auto_remove" "${flag[--rm]:-false}" "$id.networks" " $network" "$id.ports" "$ports" "$id.flags" "$value" \
    "$id.user" "${flag[--user]-${db[$image.user]-}}"
}

# --- Changing containers ---

is_up() { [[ ${db[$1.state]} =~ ^(running|paused|restarting)$ ]]; }

# The variable FAKE of the container decides what its process does.
start_container() {
  local port other network state=running health=none code=0 restarts=0
  find_container "$1" || return
  ! is_up "$id" || return 0
  for port in ${db[$id.ports]}; do
    for other in ${db[containers]}; do
      if is_up "$other" && [[ "${db[$other.ports]} " == *" $port "* ]]; then
        fail "driver failed programming external connectivity: Bind for 0.0.0.0:$port failed: port is already allocated"
      fi
    done
  done
  for network in ${db[$id.networks]}; do
    require_network "$network"
    put "$id.network.$network" "${db[network.$network]-$network}"
  done

  if [[ -n ${db[$id.has_check]-} ]]; then
    health=healthy
  fi
  case ${db[$id.env.FAKE]-} in
    unhealthy | starting) health=${db[$id.env.FAKE]} ;;
    exit-*) state=exited code=${db[$id.env.FAKE]#exit-} ;;
    crash-loop) restarts=3 ;;
    no-start) fail 'OCI runtime create failed' ;;
  esac
  now
  put "$id.state" "$state" "$id.health" "$health" "$id.exit_code" "$code" "$id.restarts" "$restarts" \
    "$id.started" "$REPLY" "$id.finished" "$REPLY"
}

stop_container() {
  find_container "$1" || return
  is_up "$id" || return 0
  now
  put "$id.state" exited "$id.finished" "$REPLY"
  if [[ ${db[$id.auto_remove]} == true ]]; then
    remove_container "$id"
  fi
}

restart_container() { stop_container "$1" && start_container "$1"; }

update_container() { find_container "$1" && set_limits; }

remove_container() {
  local volume
  find_container "$1" || return
  if is_up "$id" && [[ -z ${flag[--force]-} ]]; then
    complain "You cannot remove a running container $id" || return
  fi
  put "name.${db[$id.name]}" '' "$id.name" '' containers "${db[containers]/ $id/}"
  for volume in ${flag[--volumes]:+${db[$id.volumes]-}}; do
    if [[ $volume != =* ]]; then
      remove_volume "$volume"
    fi
  done
}

# exec_in_container CONTAINER PROGRAM...: only the program of the health check can fail.
exec_in_container() {
  find_container "$1" || return
  is_up "$id" || fail "Container $id is not running"
  [[ ${2-} != health-check || ${db[$id.real_health]:-${db[$id.health]}} == healthy ]]
}

# --- Looking at containers ---

inspect_container() {
  local network ip never=0001-01-01T00:00:00Z
  find_container "$1" || return
  case ${flag[--format]-} in
    'id {{.ID}}'*) ;;
    *Status*Pid*) echo "${db[$id.state]} ${db[$id.pid]:-0} $id" && return ;;
    *Destination*) echo "${db[$id.targets]-}" && return ;;
    '') echo "[{\"Id\":\"$id\",\"Config\":{},\"HostConfig\":{},\"NetworkSettings\":{}}]" && return ;;
    *) give_up ;;
  esac

  urlquery "${db[$id.reference]}"
  printf '%s %s\n' id "$id" state "${db[$id.state]}" pid "${db[$id.pid]:-0}" health "${db[$id.health]:-none}" \
    restarts "${db[$id.restarts]:-0}" created "${db[$id.created]}" started "${db[$id.started]:-$never}" \
    finished "${db[$id.finished]:-$never}" exit_code "${db[$id.exit_code]:-0}" \
    image "${db[$id.image]}" created_from "$REPLY" memory "${db[$id.memory]}" memory-swap "${db["$id.memory-swap"]}" \
    cpus "${db[$id.cpus]}" restart "${db[$id.restart]}" auto_remove "${db[$id.auto_remove]}" \
    check_timing "${db[$id.check_timing]:-30000000000 0 0}" check_test "${db[$id.check_test]:-CMD,health-check,}" \
    shell "${db[$id.shell]-}" arguments "${db[$id.arguments]}" \
    has_start_error "${db[$id.has_start_error]-}" user "${db[$id.user]-}"
  for network in ${db[$id.networks]}; do
    ip=''
    if is_up "$id" && [[ $network != host && $network != none ]]; then
      ip=${db[$id.ip]:-172.18.0.$((16#${id:1:11}))}
    fi
    echo "network $network,${db[$id.network.$network]-},$ip"
  done
  printf %s "${db[$id.mounts]-}" "${db[$id.lines]}"
}

# label_of NAME: returns in REPLY a label of the container `id`, or else of its image.
label_of() { REPLY=${db[$id.label.$1]-${db[${db[$id.image]}.label.$1]-}}; }

# matches_filter FILTER: tests the container `id`.
matches_filter() {
  local value=${1#*=}
  case $1 in
    name=*) [[ ${db[$id.name]} =~ $value ]] ;;
    label=*=*) label_of "${value%%=*}" && [[ $REPLY == "${value#*=}" ]] ;;
    label=*) label_of "$value" && [[ -n $REPLY ]] ;;
    network=*) [[ "${db[$id.networks]} " == *" $value "* ]] ;;
    publish=*) [[ "${db[$id.ports]} " == *" $value "* ]] ;;
    ancestor=*) [[ ${db[$id.image]} == "$value" ]] ;;
    *) give_up ;;
  esac
}

list_containers() {
  local filters filter line
  all_values --filter
  filters=$REPLY
  for id in ${db[containers]-}; do
    [[ -n ${flag[--all]-} ]] || is_up "$id" || continue
    for filter in $filters; do
      matches_filter "$filter" || continue 2
    done

    line=${flag[--format]:-'{{.ID}}'}
    line=${line//'{{.ID}}'/$id}
    line=${line//'{{.Names}}'/${db[$id.name]}}
    line=${line//'{{.State}}'/${db[$id.state]}}
    line=${line//'{{.Image}}'/${db[$id.reference]}}
    while [[ $line =~ \{\{(json\ \()?\.Label\ \"([^\"]*)\"\)?\}\} ]]; do
      label_of "${BASH_REMATCH[2]}"
      line=${line//"${BASH_REMATCH[0]}"/${BASH_REMATCH[1]:+\"}$REPLY${BASH_REMATCH[1]:+\"}}
    done
    [[ $line != *'{{'* ]] || give_up
    echo "$line"
  done
}

# print_field FIELD: prints a field of the container in the first operand, unless it is empty.
print_field() {
  find_container "${operands[0]}" || return
  printf %s "${db[$id.$1]:+${db[$id.$1]}$'\n'}"
}

print_statistics() { find_container "$1" && echo "${db[$id.name]} 1.50% 10MiB / 256MiB"; }

# --- The commands for tests ---

# Prints "NAME:STATE:RESTART_POLICY:IMAGE" for each container, the oldest first, separated by spaces.
print_summary() {
  local text=''
  for id in ${db[containers]-}; do
    text=" ${db[$id.name]}:${db[$id.state]}:${db[$id.restart]}:${db[$id.reference]}$text"
  done
  echo "${text# }"
}

docker_fake() {
  local field
  case $1 in
    image) add_image "${operands[@]}" ;;
    registry) put "registry.${operands[0]}" "${operands[*]:1}" ;;
    info) put "info.${operands[0]}" "${operands[1]}" ;;
    summary) print_summary ;;
    get) find_container "${operands[0]}" && db[$id.id]=$id && print_field "${operands[1]}" ;;
    set)
      find_container "${operands[0]}" || return
      for field in "${operands[@]:1}"; do
        put_field "$id" "${field%%=*}" "${field#*=}"
      done
      ;;
    *) give_up ;;
  esac
}

# --- Rules; see `on_docker` in tests/runtime/harness.bash ---

signal_script() { kill -s "$1" "$SCRIPT_PID"; }

# rule NUMBER before|after NTH PATTERN CODE
rule() {
  # shellcheck disable=SC2053 # it is a pattern
  [[ $2 == "$moment" && $call == $4 ]] || return 0
  put "rule.$1" "$((${db[rule.$1]:-0} + 1))"
  if [[ -z $3 || $3 == "${db[rule.$1]}" ]]; then
    local code=$5
    set -- "${words[@]}"
    eval "$code"
  fi
}

# apply_rules before|after
apply_rules() {
  local moment=$1
  if [[ -n ${SCRIPT_PID-} && -s $FAKE/docker.rules ]]; then
    # shellcheck source=/dev/null
    source "$FAKE/docker.rules"
  fi
}

run_command() {
  local command=$1
  shift
  if [[ $command =~ ^(builder|container|image|network|volume|system|context|fake)$ ]]; then
    command+=" $1"
    shift
  fi
  parse "$@"

  # shellcheck disable=SC2086 # lists of words are split on purpose
  case $command in
    version) print_version ;;
    info) REPLY=${flag[--format]//[\{\}.]/} && echo "${db[info.$REPLY]-}" ;;
    ps) list_containers ;;
    'container inspect') for_each_operand inspect_container ;;
    create) create_container && echo "$id" ;;
    run)
      if [[ -z ${flag[--detach]-} ]]; then
        find_image "${operands[0]}" || return 125 # otherwise it succeeds silently, unless a rule says more
      else
        create_container && start_container "$id" && echo "$id"
      fi
      ;;
    start | stop | restart) for_each_operand "${command}_container" ;;
    kill) for_each_operand stop_container ;;
    rm) for_each_operand remove_container ;;
    update)
      ((${#flags[@]} > 0)) || fail 'you must provide one or more flags when using this command'
      for_each_operand update_container
      ;;
    rename)
      find_container "${operands[0]}" && require_free_name "${operands[1]}" &&
        put "name.${db[$id.name]}" '' "name.${operands[1]}" "$id" "$id.name" "${operands[1]}"
      ;;
    exec) exec_in_container "${operands[@]}" ;;
    logs | diff) print_field "$command" ;;
    wait) print_field exit_code ;;
    events) echo 'container health_status' ;;
    cp) find_container "${operands[0]%%:*}" && echo "${db[${db[$id.image]}.${operands[0]##*/}]-}" ;;
    stats) for_each_operand print_statistics ;;
    'image inspect') for_each_operand inspect_image ;;
    'image ls') list_images ;;
    'builder prune') ;;
    'image rm' | rmi) for_each_operand remove_image ;;
    tag) find_image "${operands[0]}" && put "ref.${operands[1]}" "$image" ;;
    pull)
      [[ -n ${db[registry.${operands[0]}]+known} ]] || fail "manifest for ${operands[0]} not found"
      add_image "${operands[0]}" ${db[registry.${operands[0]}]}
      ;;
    build) add_image "${flag[--tag]}" && echo "$image" >"${flag[--iidfile]}" ;;
    push) push_image "${operands[0]}" ;;
    save) find_image "${operands[0]}" && echo "${operands[0]} id=$image" >"${flag[--output]:-/dev/stdout}" ;;
    load) read -r <"${flag[--input]:-/dev/stdin}" && add_image $REPLY ;; # a bundle has the arguments of `fake image`
    'volume create') all_values --opt && create_volume "${operands[0]}" "${flag[--driver]-}" "$REPLY" ;;
    'volume ls') list_volumes ;;
    'volume inspect') for_each_operand inspect_volume ;;
    'volume rm') for_each_operand remove_volume ;;
    'network '*) docker_network "${command#* }" ;;
    'fake '*) docker_fake "${command#* }" ;;
    *) give_up ;;
  esac
}

words=("$@")
call=$*
call=${call//$'\n'/ }
if [[ -n ${SCRIPT_PID-} ]]; then # the code under test calls, not the test
  echo "docker $call" >>"$FAKE/calls"
fi
apply_rules before
run_command "$@"
status=$?
apply_rules after
exit "$status"
