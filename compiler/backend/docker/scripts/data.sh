# shellcheck shell=bash
# --- Data that the source does not declare ---

# Prints "TYPE NAME SOURCE TARGET CONTAINER" for each writable mount of the containers, with a unit separator between
# the fields and NUL after each mount.
list_mounts() { # ID...
  # shellcheck disable=SC2016 # this is a variable of the template
  docker container inspect "$@" --format '{{$name := .Name}}{{range .Mounts}}{{if and .RW (ne .Type "tmpfs")}}{{.Type}}{{"\x1f"}}{{.Name}}{{"\x1f"}}{{.Source}}{{"\x1f"}}{{.Destination}}{{"\x1f"}}{{$name}}{{"\x00"}}{{end}}{{end}}' |
    tr -d '\n'
}

# Reads one mount from the output of list_mounts into `type`, `name`, `source`, `target` and `container`.
read_mount() { IFS=$'\x1f' read -r -d '' type name source target container; }

# --- Anonymous volumes ---
#
# Docker gives each new container an empty volume for each VOLUME of its image that nothing is mounted at. A service
# keeps those of its first container instead. They are recorded, because that container may be removed.

declare -A anonymous_volumes=() # the name of each volume that the next container receives, by its path there

anonymous_record() { printf '%s' "$owners/$deployment/anonymous/$service"; }

# Tests whether the desired container has its own mount at a path.
is_mount_point() { # TARGET
  local flag
  for flag in "${flags[@]}"; do [[ $flag != "--tmpfs=$1:"* ]] || return 0; done
  [[ -n $(mount_source "$1") ]]
}

# Sets `anonymous_volumes` from a container, or else from the record.
read_anonymous_volumes() { # [ID]
  local type name source target container
  anonymous_volumes=()
  if [[ -n ${1-} ]]; then
    while read_mount; do ! is_anonymous "$name" || anonymous_volumes[$target]=$name; done < <(list_mounts "$1")
    wait "$!" || die "$could_not_run" "cannot list the volumes of $service"
  elif [[ -f $(anonymous_record) ]]; then
    while read -r name target; do [[ -z $target ]] || anonymous_volumes[$target]=$name; done <"$(anonymous_record)"
  fi
}

# Sets `anonymous_volumes` for the next container. Adds those with data that it would not receive to `abandoned`.
check_anonymous_volumes() {
  local target source volume previous=${id_of[$service.prev]-${id_of[$service]-}}
  [[ -z $job ]] || return 0 # each run starts afresh
  if [[ -n $previous && $previous == "${id_of[$service]-}" ]]; then
    inspect "$service"
    is_managed || [[ -n $adopting ]] || return 0 # `decide` reports it
    # A report on a container that stays needs no further command.
    [[ $mode == up || $live_digest != "$desired_digest" ]] || return 0
  fi
  read_anonymous_volumes "$previous"
  for target in "${!anonymous_volumes[@]}"; do
    source=$(docker volume inspect --format '{{.Mountpoint}}' "${anonymous_volumes[$target]}" 2>/dev/null) || source=''
    if is_mount_point "$target"; then
      [[ -z $source || " ${allowed_volumes[*]} " == *" $target "* || -n ${dropped_mounts[$target]-} ]] ||
        ! find_data "$source" || abandoned+=("$target")
    elif [[ -n $source ]]; then
      continue
    elif [[ -z $init_volume ]]; then
      die "$could_not_run" "$service had data in $target, but its Docker volume ${anonymous_volumes[$target]} no longer exists; nothing was changed. Restore it, or use --init-volume to start $service with an empty volume"
    fi
    unset 'anonymous_volumes[$target]'
  done
}

# Prints the flags that mount `anonymous_volumes`, each followed by NUL.
anonymous_flags() {
  local target
  for target in "${!anonymous_volumes[@]}"; do
    printf -- '--mount=type=volume,source=%s,"target=%s"\0' "${anonymous_volumes[$target]}" "${target//\"/\"\"}"
  done
}

# Records the volumes of the service's container, once it is certain to stay.
record_anonymous_volumes() {
  local target
  local -a lines=()
  read_anonymous_volumes "${id_of[$service]}"
  for target in "${!anonymous_volumes[@]}"; do lines+=("${anonymous_volumes[$target]} $target"); done
  if ((${#lines[@]} == 0)); then
    rm -f -- "$(anonymous_record)"
  elif ! has_contents "$(anonymous_record)" "$(printf '%s\n' "${lines[@]}")"; then
    write_record "$deployment/anonymous/$service" "${lines[@]}"
  fi
}

# --- Emptied volumes ---
#
# A database starts afresh in an empty directory. A running service may empty its volume, so only a stopped one is refused.

filled_record() { printf '%s' "$owners/$deployment/filled/$service"; }

# Records the volumes that hold data.
record_filled_volumes() {
  local path volume
  local -a paths=()
  for path in "${!declared_volumes[@]}"; do ! find_data "$path" || paths+=("$path"); done
  if ((${#paths[@]} == 0)); then
    rm -f -- "$(filled_record)"
  elif ! has_contents "$(filled_record)" "$(printf '%s\n' "${paths[@]}")"; then
    write_record "$deployment/filled/$service" "${paths[@]}"
  fi
}

# Exits if the service is not running, and a volume that had data is empty.
require_filled_volumes() {
  local path volume
  [[ -z $init_volume && -f $(filled_record) && " ${container_rows[*]} " != *" $service running "* ]] || return 0
  while IFS= read -r path; do
    [[ -z ${declared_volumes[$path]-} ]] || find_data "$path" ||
      die "$could_not_run" "$service had data in $path, which is now empty; nothing was changed. Restore the data, or use --init-volume to start $service with an empty volume"
  done <"$(filled_record)"
}

# --- Other writers ---

exclusive_paths=() # the sources of the writable volumes without `shared = true`

# Exits if a running container of someone else can write to a volume. Two databases on one directory corrupt it, and
# their own lock files do not prevent that, because each container has its own process IDs.
require_only_writer() {
  local row id state path type name source target container
  local -a others=()
  ((${#exclusive_paths[@]} > 0)) || return 0
  for row in "${container_rows[@]}"; do
    read -r id name state _ <<<"$row"
    [[ $state =~ ^(running|paused|restarting)$ && -z ${service_of[$id]-} && $name != "$service" ]] || continue
    [[ $action != adopt || -z ${predecessors[$id]-} ]] || continue # the adoption stops it first
    others+=("$id")
  done
  ((${#others[@]} > 0)) || return 0
  while read_mount; do
    [[ $source != / ]] || continue # a monitoring agent may mount the root directory
    [[ -z $source ]] || source=$(realpath --canonicalize-missing -- "$source")
    for path in "${exclusive_paths[@]}"; do
      [[ $path != /* ]] || path=$(realpath --canonicalize-missing -- "$path")
      [[ $path == "$name" || (-n $source && ($path/ == "$source"/* || $source/ == "$path"/*)) ]] || continue
      die "$could_not_run" "the running container ${container#/} writes to ${name:-$source}, so $service cannot use $path; nothing was changed. Stop that container, or replace it: run \`docker rename ${container#/} $service\` and use --adopt. If both may write there, set \`shared = true\` in the volume"
    done
  done < <(list_mounts "${others[@]}" 2>/dev/null) # a container may have ended in the meantime
}

# --- Variables that only initialization reads ---

init_env=()          # their names, set by the service's script
allow_init_change='' # set by --allow-init-change

# Exits if one of them changes. If a value is the path of a mounted secret, its contents are compared.
require_same_init_env() {
  local -A live=() wanted=()
  local entry name i source
  [[ ${#init_env[@]} != 0 && -z $allow_init_change ]] && exists "$service" || return 0
  ((${#declared_volumes[@]} > 0)) || [[ -e $(anonymous_record) ]] || return 0 # otherwise each container initializes
  while IFS= read -r -d '' entry; do
    [[ $entry != ?*=* ]] || live[${entry%%=*}]=${entry#*=}
  done < <(docker container inspect --format '{{range .Config.Env}}{{.}}{{"\x00"}}{{end}}' "${id_of[$service]}")
  while IFS= read -r -d '' entry; do # the defaults of the new image, if this host has it yet
    [[ $entry != ?*=* || -z ${live[${entry%%=*}]+set} ]] || wanted[${entry%%=*}]=${entry#*=}
  done < <(docker image inspect --format '{{range .Config.Env}}{{.}}{{"\x00"}}{{end}}' "$image_id" 2>/dev/null)
  for entry in "${flags[@]}"; do
    [[ $entry == --env=* ]] || continue
    entry=${entry#--env=}
    wanted[${entry%%=*}]=${entry#*=}
  done
  for name in "${!secret_values[@]}"; do wanted[$name]=${secret_values[$name]}; done
  for name in "${init_env[@]}"; do
    [[ -n ${wanted[$name]+set} ]] || continue
    [[ ${live[$name]-} == "${wanted[$name]}" ]] || refuse_init_change "$name"
    for i in "${!secret_names[@]}"; do
      entry=$(input_dir secrets)/${secret_names[i]}
      [[ ${wanted[$name]} == "/run/secrets/${secret_names[i]}" && -f $entry ]] || continue
      secret_source "${secret_names[i]}" "${secret_files[i]}"
      cmp --silent -- "$source" "$entry" || refuse_init_change "the secret in $name"
    done
  done
}

refuse_init_change() { # SUBJECT
  die "$could_not_run" "$1 has changed, but the image of $service reads it only when it initializes its data, so the old value would stay in effect; nothing was changed. Undo the change, or first make it with the program's own tools and then use \`herdc deploy --skip-check HERD7053\` (--allow-init-change for this script)"
}

# Exits if the action would start a container on data that it must not use.
require_safe_start() {
  [[ $action != keep && $action != 'update in place' ]] || return 0
  require_external_networks
  [[ $action == adopt ]] || require_same_init_env
  [[ $action == reload ]] || require_only_writer
}
