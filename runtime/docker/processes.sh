# shellcheck shell=bash
# The main processes of containers, through which this host reaches their files and networks without `docker exec`.
import common/paths common/session_cache docker/containers

declare -gA main_processes=() # "PID CONTAINER_ID" for each name that find_main_process has asked Docker about

# find_main_process NAME: returns the directory of a container's main process below /proc in REPLY. Fails unless the
# container is running. Asks Docker only if no earlier answer, also to another fork of the session, names a process that
# is still in that container.
find_main_process() {
  local name=$1 state pid id=${container_named[$1]-}
  if [[ -n ${main_processes[$name]-} ]]; then
    read -r pid id <<<"${main_processes[$name]}"
  elif [[ ${container[$id.state]-} == running ]]; then
    pid=${container[$id.pid]-}
  elif [[ -z $id ]] && find_cached "process.$name"; then
    read -r pid id <<<"$REPLY"
  fi

  if ! is_in_container "${pid-}" "$id"; then
    { REPLY=$(docker container inspect --format '{{.State.Status}} {{.State.Pid}} {{.ID}}' "$name"); } 2>/dev/null ||
      return 1
    read -r state pid id <<<"$REPLY"
    [[ $state == running ]] || return 1
    main_processes[$name]="$pid $id"
  fi
  set_cached "process.$name" "$pid $id"
  REPLY=$system_root/proc/$pid
}

# is_in_container PID CONTAINER_ID: Docker names the cgroup of a container after its ID.
is_in_container() {
  local pid=$1 id=$2 cgroups=''
  [[ -n $pid && -n $id ]] || return 1
  { read -r -d '' cgroups <"$system_root/proc/$pid/cgroup"; } 2>/dev/null || true
  [[ $cgroups == *"$id"* ]]
}
