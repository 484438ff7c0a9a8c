# shellcheck shell=bash
# Orphans: the containers of this deployment whose service is no longer declared for this host.
import common/lists common/messages common/paths common/report common/this_host docker/client docker/containers
import host/adoptions host/firewall host/inventory host/isolation host/ownership host/timers
import service/container/containers service/container/options service/container/settings service/network/names
import service/gate service/removal

# handle_orphans list|prune ONLY DECLARED...: lists the orphans, or removes them unless this is a dry run. ONLY limits
# that to one service, unless it is empty. DECLARED are the services of this host. Returns the worst status.
handle_orphans() {
  local task=$1 only=$2 id file status worst=$converged
  local -a declared=("${@:3}") orphan_ids=()
  require_inventory
  for id in "${container_ids[@]}"; do
    if is_orphan "${service_of[$id]-}" "$only" "${declared[@]}"; then
      orphan_ids+=("$id")
    fi
  done

  for id in "${orphan_ids[@]}"; do
    status=0
    handle_orphan "$task" "$id" </dev/null || status=$?
    worse_status "$worst" "$status"
    worst=$REPLY
  done
  [[ $task == prune && ${options[mode]} == up ]] || return "$worst"

  if [[ -z $only ]] && ! prune_adopted; then
    worst=$failed
  fi
  for file in "${path_of[claim]%/*}"/*[!:]; do # all claims but `agent:`
    if [[ -e $file ]] && is_orphan "${file##*/}" "$only" "${declared[@]}"; then
      release_claim "${file##*/}"
    fi
  done
  return "$worst"
}

# is_orphan SERVICE ONLY DECLARED...: tests whether a service is undeclared, and equals ONLY unless that is empty.
is_orphan() { [[ -n $1 && $1 == "${2:-$1}" ]] && ! is_listed "$1" "${@:3}"; }

# handle_orphan list|prune ID
handle_orphan() {
  local task=$1 id=$2 name=${container[$2.name]} service_name=${service_of[$2]}
  if [[ $name == "$service_name" ]] && runs_elsewhere "$service_name"; then
    leave_through_script "$task" "$service_name"
  elif [[ $task == prune && ${options[mode]} == up ]]; then
    prune_container "$id" "$service_name"
  else
    print_line "$host $service_name: remove: container $name is no longer declared for this host;" \
      "--prune removes it and keeps its data"
  fi
}

# runs_elsewhere SERVICE: tests whether a service still exists and this host was removed from it. Only then does its
# script accept this host.
runs_elsewhere() {
  local script=$generated_directory/core/$1.sh
  [[ -e $script ]] && HERD_HOST=$host "$script" --dry-run &>/dev/null
}

# leave_through_script list|prune SERVICE: lets the service's own script report or remove its container.
leave_through_script() {
  local script=$generated_directory/core/$2.sh
  local -a words=()
  case ${options[mode]}:$1 in
    status:*) words=(--status) ;;
    plan:* | describe:*) words=(--dry-run) ;;
    up:prune) words=(--leave "${skipped_gates[@]/#/--skip-gate=}") ;;
  esac
  if [[ -n $report_fd && ${options[mode]} == up ]]; then
    HERD_HOST=$host "$script" "${words[@]}" --json >&"$report_fd"
  else
    HERD_HOST=$host "$script" "${words[@]}"
  fi
}

# prune_container ID SERVICE: the service's script is gone, so its gate and its network come from the labels.
prune_container() {
  local id=$1 service_name=$2
  local -a network
  inspect_containers "$id" || die "$could_not_run" "cannot inspect container ${container[$id.name]}"
  load_gate_from_label "$id"
  mapfile -t network < <(
    grep -E '^--(network|add-host)=' <<<"${container[$id.label.org.herdc.definition]-}" || true
    print_name_flags "$service_name"
  )
  if [[ -e $firewall_directory/$first_name.$service_name.access.rules && ${network[*]} == *--network=herd-* ]]; then
    require_mac_addresses
    mac_address_of "$service_name" # otherwise the firewall keeps the gate from the other members
    network+=("--mac-address=$REPLY")
  fi
  remove_job "$id" "$service_name" || return
  may_leave "$id" "$service_name" "${network[@]}" || return
  remove_service_container "$id" "$service_name"
}

# load_gate_from_label ID: the label has the line "IMAGE ID DIGEST", and then one word of the command per line.
load_gate_from_label() {
  local reference='' id='' digest=''
  local -a lines=()
  if own_label "$1" gate; then
    mapfile -t lines < <(grep . <<<"$REPLY")
    read -r reference id digest <<<"${lines[0]}"
  fi
  set_gate "$reference" "$id" "$digest" "${lines[@]:1}"
}

# remove_job ID JOB: removes the timer of a deleted job. Returns 3 while it is running.
remove_job() {
  local id=$1 name=$2
  [[ -d ${path_of[jobs]/<service>/$name} ]] || return 0
  remove_timer "$name"
  if is_running "$id" && own_label "$id" job; then
    log_error "${container[$id.name]} was not removed: the job is still running"
    report_waiting "the job is still running" "$name"
    return "$waiting"
  fi
}
