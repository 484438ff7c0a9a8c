# shellcheck shell=bash
# --- Probing ---

# The names of the containers that Mesos and Nomad start.
readonly scheduled_name='^mesos-|-[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$'

probe() { # OWNER BREAK RELEASE KIND:RESOURCE=COMMAND...
  local entry has_docker=''
  local -a wanted=()
  for entry in "${@:4}"; do
    entry=${entry%%=*}
    case $entry in service:* | agent:*) wanted+=("${entry#service:}") ;; esac
  done
  admit "${wanted[@]}"
  [[ -z $1 ]] || lock "$1" "$2"
  [[ -z $conflict ]] || preview_take_over
  export HERD_RELEASE=$releases/$3 HERD_CACHE=$work/cache.$$
  cd "$work/tree"
  report_files
  report_os
  ! command -v docker >/dev/null || has_docker=yes
  [[ -z $has_docker ]] || fill_cache 2>/dev/null || true # report_containers reports the error
  for entry in "${@:4}"; do
    case $entry in
      service:* | members:*) [[ -n $has_docker ]] || continue ;;
      launcher:*) has_launched "${entry%%=*}" || continue ;;
    esac
    # /run may be mounted with noexec, so the script is passed to bash.
    eval "examine \"\${entry%%=*}\" run_with_json ${entry#*=}"
    [[ $captured_reports != *'"needs_docker":true'* ]] || has_docker=''
  done
  [[ -n $has_docker ]] || return 0
  report_containers
  for entry in haproxy/*.cfg; do
    [[ -f $entry ]] || continue
    entry=${entry#*/}
    routes "${entry%.cfg}"
  done
  for entry in haproxy/*.settings; do
    [[ -f $entry ]] || continue
    entry=${entry#*/}
    certificates "${entry%.settings}" 0 || true
  done
}

# examine KIND:RESOURCE COMMAND...: prints the reports of a command, and its log as an error if it fails.
examine() {
  local status=0
  capture "${@:2}" || status=$?
  [[ $status != 0 && $captured_reports != *'"error":'* ]] || return 0
  captured_log=${captured_log%$'\n'}
  report_string error "${captured_log:-the script exited with status $status}"
  print_report "${1%%:*}" "${1#*:}"
}

# A launcher would wait a minute for a scheduler that this deployment has yet to start.
has_launched() { has_launch_tools && [[ -e $state_root/releases/$present_name/launched-${1#launcher:} ]]; }

# Performs the take-over on a copy of the records, so that the scripts report as if it had happened.
preview_take_over() {
  local copy=$work/owners.$$
  [[ ! -d $owners ]] || cp -aT -- "$owners" "$copy"
  owners=$copy
  export HERD_OWNERS=$copy
  move_records
  append_owner
}

# Inspects all containers of the deployment in one call, on behalf of the scripts of their services.
fill_cache() {
  local id state image reference text
  read_containers || return
  ((${#service_of[@]} > 0)) || return 0
  while read -r id state image reference && IFS= read -r -d '' text && read -r; do
    remember "container $id" "$text"
    # The image of a running container cannot be deleted, but its tag can be moved.
    [[ $state != running ]] || remember "image $image" "$image"
    [[ $state != running || $reference != *@* ]] || remember "image $reference" "$image"
  done < <(docker container inspect "${!service_of[@]}" \
    --format $'{{.ID}} {{.State.Status}} {{.Image}} {{.Config.Image}}\n'"$inspect_format"'{{"\x00"}}')
}

report_files() {
  local path action=update
  local -a linked=() drained=()
  if [[ $current -ef $HERD_RELEASE ]] && is_intact "$HERD_RELEASE"; then action=keep; fi
  for path in "$releases"/services/*; do
    [[ ! $path -ef $HERD_RELEASE ]] || linked+=("${path##*/}")
  done
  path=/run/herd/$present_name.drained
  [[ ! -f $path ]] || mapfile -t drained <"$path"
  report_string action "$action"
  report_list linked "${linked[@]}"
  report_list drained "${drained[@]}"
  [[ ! -e $drained_marker ]] || report_flag is_drained
  print_report files "$host"
}

report_containers() {
  local row id name state reference
  examine container:docker read_containers
  for row in "${container_rows[@]}"; do
    read -r id name state reference <<<"$row"
    if [[ -n ${service_of[$id]-} ]]; then
      inspect_id "$id" || continue # a job has replaced its container in the meantime
      report_string service "${service_of[$id]}"
      report_volumes "${service_of[$id]}"
    elif [[ $state != running || -n ${owner_of[$id]-} || $name =~ $scheduled_name ]]; then
      continue
    fi
    [[ $state != running ]] || report_flag running
    report_string health "$state"
    report_string image "$reference"
    print_report container "$name"
  done
}

report_volumes() { # SERVICE
  local i volume path
  local -a volumes=()
  read_volume_names "$1"
  for ((i = 0; i < ${#live_mounts[@]}; i += 2)); do
    ! find_data "${live_mounts[i]}" || volumes+=("$volume")
    # An anonymous volume is named by its mount point. Those of jobs have no record, because they are not kept.
    [[ -e $owners/$deployment/anonymous/$1 ]] || continue
    is_anonymous "${live_mounts[i]}" || continue
    path=$(docker volume inspect --format '{{.Mountpoint}}' "${live_mounts[i]}") || continue
    ! find_data "$path" || volumes+=("${live_mounts[i + 1]}")
  done
  report_list volumes "${volumes[@]}"
}

# Reports what the running containers of this deployment use. Docker takes two samples, a second apart.
measure() {
  local name cpu memory
  read_containers && ((${#service_of[@]} > 0)) || return 0
  while read -r name cpu memory _; do
    [[ $memory != 0B ]] || continue
    report_string summary "$memory, $cpu CPU"
    print_report usage "$name"
  done < <(timeout 60 docker stats --no-stream --format '{{.Name}} {{.CPUPerc}} {{.MemUsage}}' "${!service_of[@]}")
}
