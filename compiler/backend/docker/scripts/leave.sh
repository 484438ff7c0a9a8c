# shellcheck shell=bash
# --- Adopting unmanaged containers ---

adopts=()    # "CONTAINER SERVICE" for this service, and then for the others of its Compose project; set by the script
adopting=''  # set by --adopt; `any` if there need not be a container to adopt
discarded=() # set by --discard-changes
adopted=''   # during an adoption, the adopted container's restart policy; also saved to a file for recovery
declare -A dropped_mounts=() # set by --drop-mount
former_hosts=() # hosts that were removed from the service

is_managed() { [[ ${service_of[$live_id]-} == "$service" ]]; }

# mount_source TARGET: prints the host directory or the Docker volume that the desired container mounts at TARGET, if there is one.
mount_source() {
  local flag quote='"'
  for flag in "${flags[@]}"; do
    # The flag is CSV: a field with a comma or a quote is quoted, and its quotes are doubled.
    flag=${flag//$quote$quote/$'\n'} flag=${flag//$quote/} flag=${flag//$'\n'/$quote}
    [[ $flag, == --mount=*",target=$1,"* ]] || continue
    flag=${flag#*,source=}
    printf '%s' "${flag%%,target=*}"
  done
}

is_same_source() { [[ $1 == "$2" || ($1 == /* && $2 == /* && $1 -ef $2) ]]; }

# find_unmanaged NAME|PROJECT/[SERVICE]: prints the IDs of those containers.
find_unmanaged() {
  local id
  local -a filters=(--filter "name=^/?${1//./\\.}\$")
  if [[ $1 == */* ]]; then
    filters=(--filter "label=com.docker.compose.project=${1%/*}" --filter label=com.docker.compose.oneoff=False)
    [[ $1 == */ ]] || filters+=(--filter "label=com.docker.compose.service=${1#*/}")
  fi
  while read -r id; do [[ -n ${owner_of[$id]-} ]] || echo "$id"; done < <(docker ps --all --quiet --no-trunc "${filters[@]}")
}

declare -A predecessors=() # the entry of `adopts` that selects each container, by ID

# Treats the container in `adopts` as that of a service which has none yet, and sets `predecessors`.
find_predecessor() {
  local entry id own=''
  predecessors=()
  ((${#adopts[@]} > 0)) && ! exists "$service.prev" && ! exists "$service.pre-herd" || return 0
  ! exists "$service" || [[ -z ${service_of[${id_of[$service]}]-} ]] || return 0
  for entry in "${adopts[@]}"; do
    for id in $(find_unmanaged "${entry% *}"); do
      predecessors[$id]=$entry
      [[ $entry == "${adopts[0]}" ]] || continue
      [[ -z $own ]] || die "$could_not_run" "${entry% *} has several containers; nothing was changed. Scale it to one before the adoption"
      own=$id
    done
  done
  [[ -n $own && ${id_of[$service]-} != "$own" ]] || return 0
  ! exists "$service" ||
    die "$could_not_run" "$service adopts $(name_of "$own"), but another container is named $service; nothing was changed. Rename or remove that one"
  id_of[$service]=$own renamed=$(name_of "$own")
}

name_of() { printf '%s\n' "${container_rows[@]}" | awk -v id="$1" '$1 == id { print $2 }'; } # ID

# Exits if a running container of the Compose project would be left behind, where it could no longer reach the others.
require_whole_project() {
  local id
  [[ ${adopts[0]-} == */* ]] || return 0
  for id in $(find_unmanaged "${adopts[0]%%/*}/"); do
    [[ -n ${predecessors[$id]-} || " ${container_rows[*]} " != *" $id $(name_of "$id") running "* ]] ||
      die "$could_not_run" "container $(name_of "$id") is part of the Compose project ${adopts[0]%%/*}, but no service adopts it; nothing was changed. Add such a service, or stop the container"
  done
}

# Exits if the Compose project is not on the host, but one with the same services is. That was started under another name,
# so its data is in other volumes than the service declares.
require_same_project() {
  local project entry
  [[ ${adopts[0]-} == */* && ${#predecessors[@]} == 0 ]] && ! exists "$service" || return 0
  while read -r project; do
    for entry in "${adopts[@]% *}"; do [[ -n $(find_unmanaged "$project/${entry#*/}") ]] || continue 2; done
    [[ $project == "${adopts[0]%%/*}" ]] ||
      die "$could_not_run" "$service adopts the Compose project ${adopts[0]%%/*}, but this host has its services in the project $project; nothing was changed. Import it again with COMPOSE_PROJECT_NAME=$project, or remove \`adopts\` if it is unrelated"
  done < <(docker ps --all --filter label=com.docker.compose.project --format '{{.Label "com.docker.compose.project"}}' | sort -u)
}

# Exits if the container has changed files that the new one would lack. Docker also lists the parents of each change,
# and the directories that it has created.
require_no_changed_files() { # ID
  local changed name=${renamed:-$service}
  [[ " ${discarded[*]} " != *" $name "* && " ${discarded[*]} " != *" $service "* ]] || return 0
  # shellcheck disable=SC2016 # these are variables of the template
  local format='{{range .Mounts}}{{println "M" .Destination}}{{end}}{{range $path, $options := .HostConfig.Tmpfs}}{{println "M" $path}}{{end}}M {{.Config.WorkingDir}}'
  changed=$({ docker container inspect --format "$format" "$1" && docker diff "$1"; } | awk '
    NF { path = substr($0, 3); kind[path] = kind[path] $1; while (sub(/\/[^\/]*$/, "", path)) is_parent[path] }
    END {
      for (path in kind)
        if (!(path in is_parent) && kind[path] !~ /M/ && path !~ /^\/(tmp|run|var\/(tmp|run|lock|cache|log)|(usr\/)?sbin\/docker-init)(\/|$)|\/(__pycache__|\.cache)(\/|$)|\.pid$/) print path
    }' | LC_ALL=C sort) || die "$could_not_run" "cannot list the changed files of container $name"
  [[ -z $changed ]] ||
    die "$could_not_run" "container $name has changed files outside its mounts: $(head -n 3 <<<"$changed" | cat -v | paste -sd ' ') (see \`docker diff $name\`); nothing was changed. Put them in a volume or in the image, or use --discard-changes=$name"
}

# Records the adopted container, and stops the others of its Compose project, so that no old writer remains.
suspend_predecessors() {
  local id successor
  local -a others=()
  for id in "${!predecessors[@]}"; do
    successor=${predecessors[$id]#* }
    inspect_id "$id" || die "$could_not_run" "cannot inspect container $(name_of "$id")"
    [[ -e $(adoption_records)/$successor || $(name_of "$id") == *.pre-herd ]] ||
      write_record "$deployment/adopted/$successor" "$id $(name_of "$id") ${live_restart:-no} $live_state"
    [[ $successor == "$service" ]] || others+=("$id")
  done
  ((${#others[@]} == 0)) || { docker_quiet update --restart=no "${others[@]}" && docker_quiet stop "${others[@]}"; } ||
    die "$failed" "failed to stop the other containers of ${adopts[0]%%/*}"
  inspect "$service"
}

# Exits if there is nothing to adopt, or if adoption would lose data: the service lacks a mount of the unmanaged
# container, or that container is deleted when it stops.
require_adoptable() {
  local type name source target container ours
  [[ -n $adopting ]] && ! was_adopting && ! exists "$service.prev" || return 0
  require_same_project
  [[ $adopting != any ]] || { exists "$service" && [[ -z ${service_of[${id_of[$service]}]-} ]]; } || { adopting='' && return; }
  exists "$service" ||
    die "$could_not_run" "there is no container $service to adopt; nothing was changed. If it has another name, run \`docker rename NAME $service\` first"
  inspect "$service"
  ! is_managed || return 0
  [[ $(docker container inspect --format '{{.HostConfig.AutoRemove}}' "${id_of[$service]}") != true ]] ||
    die "$could_not_run" "container $service was started with --rm, so stopping it would delete it and prevent a rollback; nothing was changed. Recreate it without --rm, or stop it manually"
  while read_mount; do
    ours=$(mount_source "$target")
    if is_same_source "${name:-$source}" "$ours" || [[ -n ${dropped_mounts[$target]-} ]]; then continue; fi
    ! is_anonymous "$name" || continue # see check_anonymous_volumes
    # `docker volume prune` would delete a volume whose directory is only bind-mounted.
    [[ $type != volume ]] || die "$could_not_run" "container $service keeps $target in the Docker volume $name; nothing was changed. Mount a volume with \`external { driver = \"local\", name = \"$name\" }\` there, or copy the data and use --drop-mount=$target"
    [[ -z $ours ]] || die "$could_not_run" "container $service mounts $target from $source, but the service declares $ours; nothing was changed. Declare the existing path, or move the data and use --drop-mount=$target"
    die "$could_not_run" "container $service writes to $source at $target, which the service does not mount; nothing was changed. Mount it, or use --drop-mount=$target"
  done < <(list_mounts "${id_of[$service]}")
  require_whole_project
  require_no_changed_files "${id_of[$service]}"
}

# Replaces an unmanaged container. It is kept as SERVICE.pre-herd, and is restored if the new container is unhealthy.
adopt() {
  ! exists "$service.pre-herd" || die "$could_not_run" "container $service.pre-herd already exists; rename or remove it first"
  create "$service.next" --restart=no || die "$failed" "failed to create the new container; the existing container was not changed"
  enter_gate || postpone
  suspend_predecessors
  restore_name
  begin_adoption
  docker_quiet update --restart=no "$service" || abort "failed to update $service"
  docker_quiet stop "$service" || abort "failed to stop $service"
  docker_quiet rename "$service" "$service.pre-herd" || abort "failed to rename $service"
  install_inputs
  start_next
  log "the previous container is kept as $service.pre-herd"
}

adoption_file() { printf '%s' "$state_root/state/$service.adoption"; }

was_adopting() { [[ -r $(adoption_file) ]]; }

begin_adoption() {
  install -d -m 0700 -- "$state_root/state"
  printf '%s\n' "${live_restart:-no}" >"$(adoption_file).herd-new" # the policy may be empty if none was specified
  mv -T -- "$(adoption_file).herd-new" "$(adoption_file)"
  adopted=${live_restart:-no}
}

# Ends the adoption, which can then no longer be rolled back.
end_adoption() {
  adopted=''
  rm -f -- "$(adoption_file)"
}

# Restores the unmanaged container during a rollback.
roll_back_adoption() { # REASON
  [[ -n $adopted ]] || return 0
  log_error "rolling back to the unmanaged container"
  if exists "$service.pre-herd"; then
    if exists "$service"; then
      docker_quiet stop "$service" || true
      docker_quiet rm --force "$service"
    fi
    docker_quiet rename "$service.pre-herd" "$service"
  fi
  docker_quiet update --restart="$adopted" "$service"
  start_again "$1" || log_error "failed to start the unmanaged container (see Docker's error above): $service IS NOT RUNNING on $host"
  end_adoption
}

# Recovers from an interrupted adoption: resumes if the new container is running, and rolls back otherwise.
repair_adoption() {
  was_adopting || return 0
  adopted=$(<"$(adoption_file)")
  adopted=${adopted:-always} # a power failure may have left the file empty
  if exists "$service"; then
    inspect "$service"
    ! is_managed || [[ $live_state != running ]] || ! is_current || return 0
    ! is_managed || enter_gate || exit "$waiting" # the quorum may depend on it
  fi
  log "recovering from an interrupted adoption"
  roll_back_adoption "recovery"
}

# --- Hosts that were removed from the service ---

is_removed_host() {
  local name
  identify_host
  ! at_host "$host" || return 1
  for name in "${former_hosts[@]}"; do
    [[ $host == "$name" || $host == "${name%%.*}" ]] || continue
    host=$name
    return 0
  done
  return 1
}

# Replaces service_main on a removed host.
removed_host_main() {
  require_docker
  identify_service
  list_containers
  if ! exists "$service"; then
    [[ $mode != leave ]] || ! owns "$service" || rm -f -- "$roll_state_dir/$service" # removed manually; a rejoin must pass the gate
    [[ $mode != leave ]] || ! owns "$service" || release_claim "$service"
    log "this host was removed from the service and has no container"
    return 0
  fi
  require_managed "$service"
  case $mode in
    leave) leave ;;
    plan) log "remove: $host was removed from $service; --leave removes the container and keeps its data" ;;
    *)
      log "this host was removed from the service but still has its container; run core/$service.sh --leave"
      report_waiting "this host was removed from the service but still has its container"
      return "$waiting"
      ;;
  esac
}

leave() {
  is_removed_host || die "$could_not_run" "$host is still a host of $service; remove it from the source first"
  acquire_lock "$first_name-$service"
  at_host "${hosts[0]}" # this host is no longer in the table; any other host provides the members' names
  load_definition
  may_leave "$service" "$service" || return
  remove_container "$service" "$service"
  release_claim "$service"
}

# release_claim SERVICE: once the last container is gone, deletes the copies of the service's secrets and configuration,
# and frees its name for other deployments. The data keeps its owner.
release_claim() {
  local kind
  read_containers || die "$could_not_run" "failed to list containers"
  [[ " ${service_of[*]} " != *" $1 "* ]] || return 0
  for kind in "${all_kinds[@]}"; do rm -rf -- "$state_root/$kind/${1:?}"{,.next,.prev,.aside,.surge}; done
  rm -f -- "$state_root/state/$1" "$state_root/data/$1/drained" "$(names_file "$1")" "$owners/$deployment/services/$1"
}

# Removes the container and prints where its data remains.
remove_container() { # CONTAINER SERVICE
  local mounts owner=''
  rm -f -- "$roll_state_dir/$2" # the gate has deleted its record of this host
  mounts=$(docker container inspect --format '{{range .Mounts}}{{println .Source}}{{end}}' "$1" | grep . | LC_ALL=C sort | tr '\n' ' ') || true
  docker_quiet update --restart=no "$1" || die "$failed" "failed to update container $1"
  docker_quiet stop "$1" || die "$failed" "failed to stop $1"
  docker_quiet rm "$1" || die "$failed" "failed to remove $1"
  [[ $1 == "$2" || $1 == "$2.surge" ]] && owner=$1 # a leftover container owns no rules
  release_network "$owner" || die "$failed" "removed $1, but not its firewall rules or its network"
  print_line "$host $1: removed; data is kept${mounts:+ in ${mounts% }}"
}
