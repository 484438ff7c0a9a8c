# shellcheck shell=bash
# The probe, which compares this host with the files that the caller has sent, and changes nothing.
#
# Containers, images and volumes are inspected once for all services. Their scripts then run in forks of this process,
# where they find those answers and the modules already loaded. A fork calls Docker only for something else, such as a
# leader check. Several run at once, because each may wait for a health check. Meanwhile, one more fork compares the
# set-up, and another examines the host.
import common/capture common/files common/lists common/messages common/outcomes common/paths
import common/report common/this_host docker/client docker/containers docker/volumes host/conflicts host/data
import host/facts host/firewall host/inventory host/isolation host/memory host/records host/space host/takeover
import host/volume_states deploy/lock deploy/moves deploy/traffic proxy/outcomes proxy/health deploy/reinstall
import host/adoptions host/timers deploy/encryption deploy/forks deploy/releases deploy/scripts deploy/session

readonly concurrent_probes=8

running_probes=()     # "PID KIND:RESOURCE" for each fork whose output has not been printed yet, the oldest first
probe_needs_docker='' # `yes` if Docker is not installed yet, so that no container can be examined
probe_runs_checks=''  # `yes` with --checks
probed_names=()       # all services whose scripts have run

# probe OWNER BREAK RELEASE_ID [--checks] KIND:RESOURCE=COMMAND...: takes the lock unless OWNER is empty, and runs each
# COMMAND, which is a generated script with its options, quoted for a shell. --checks adds the checks of outcomes.
probe() {
  local owner=$1 breakable=$2 entry host_probe status=0
  local -a claims=()
  export HERD_RELEASE=$releases/$3
  shift 3
  if [[ ${1-} == --checks ]]; then
    probe_runs_checks=yes
    shift
  fi
  for entry in "${@%%=*}"; do
    if [[ $entry == service:* || $entry == agent:* ]]; then
      claims+=("${entry#service:}")
    fi
  done
  admit "${claims[@]}"
  if [[ -n $owner ]]; then
    take_lock "$owner" "$breakable"
  fi
  if [[ -n $conflict ]]; then
    preview_take_over
  fi

  cd "$work/tree" || exit "$could_not_run"
  report_files
  report_os
  report_tunnel ${probe_runs_checks:+--checks}
  run_probe_commands "$@"
  print_host_reports >"$work/host.reports" & # its failure must neither leave the other forks behind nor drop reports
  host_probe=$!
  finish_probes 0
  wait "$host_probe" || status=$?
  cat -- "$work/host.reports" >&"$report_fd" || true # the connection may have been lost
  return "$status"
}

# Performs the take-over on a copy of the records, so that the scripts report as if it had happened.
preview_take_over() {
  local copy=$work/owners.$$
  if [[ -d $owners ]]; then
    mkdir -- "$copy"
    cp -a -- "$owners/." "$copy"
  fi
  use_records "$copy"
  move_records
  append_owner
}

# --- Running the scripts ---

# run_probe_commands KIND:RESOURCE=COMMAND...: may return while forks are still running.
run_probe_commands() {
  local entry subject
  local -a words
  if has_docker_client; then
    share_answers "$@"
  else
    probe_needs_docker=yes
  fi

  for entry in "$@"; do
    subject=${entry%%=*}
    eval "words=(${entry#*=})"
    case $subject:$probe_needs_docker in
      setup:*)
        start_probe "$subject" "${words[@]}"
        if [[ -z $has_inventory ]]; then # its report tells whether Docker is still to be installed
          finish_probes 0
        fi
        ;;
      service:*:yes | members:*:yes) ;;
      service:*)
        start_probe "$subject" "${words[0]}" ${probe_runs_checks:+--checks} "${words[@]:1}"
        probed_names+=("${subject#*:}")
        ;;
      members:*) examine "$subject" "${words[@]}" ;;
      *)
        finish_probes 0
        if [[ $subject != launcher:* ]] || has_launched "${subject#*:}"; then
          examine "$subject" "${words[@]}"
        fi
        ;;
    esac
  done
}

# share_answers ENTRY...: runs the queries that each fork would otherwise repeat. After an error, the forks repeat the
# query and report that error.
share_answers() {
  if [[ " $*" == *' service:'* ]]; then
    import service/main job/main # only a release with services has these
    read_facts
  else
    read_container_facts
  fi
}

# has_launched SCHEDULER: a launcher would wait a minute for a scheduler that this deployment has yet to start.
has_launched() {
  local file=${layout[launched]/<deployment>/$present_name}
  has_launch_tools && [[ -e ${file/<scheduler>/$1} ]]
}

# examine KIND:RESOURCE SCRIPT [OPTION...]: runs a script, and prints its reports.
examine() {
  local status
  keep_status collect run_with_json "$work/tree" "${@:2}"
  status=$REPLY
  print_examined "$1" "$status"
}

# start_probe KIND:RESOURCE SCRIPT [OPTION...]: runs a script in the background.
start_probe() {
  finish_probes "$((concurrent_probes - 1))"
  become_script "$work/tree" "${@:2}" </dev/null >"$work/probe.$1.reports" 2>"$work/probe.$1.log" 9>&- &
  running_probes+=("$! $1")
}

# finish_probes COUNT: waits for the oldest forks and prints their reports, until at most COUNT are left.
finish_probes() {
  local pid subject status
  while ((${#running_probes[@]} > $1)); do
    read -r pid subject <<<"${running_probes[0]}"
    running_probes=("${running_probes[@]:1}")
    status=0
    wait "$pid" || status=$?
    read_captured "$work/probe.$subject"
    print_examined "$subject" "$status"
  done
}

# print_examined KIND:RESOURCE STATUS: prints what was captured. If the script has failed without reporting an error,
# its log becomes that error.
print_examined() {
  local subject=$1 status=$2 error=${captured_log%$'\n'}
  print_captured
  if [[ $status != 0 && $captured_reports != *'"error":'* ]]; then
    report_string error "${error:-the script exited with status $status}"
    print_report "${subject%%:*}" "${subject#*:}"
  fi
  if [[ $captured_reports == *'"needs_docker":true'* ]]; then
    probe_needs_docker=yes
  fi
}

# --- Reports about the host ---

# Prints the reports that need Docker to the standard output.
print_host_reports() (
  [[ -z $probe_needs_docker ]] || return 0
  stop_reports
  start_reports
  read_volume_states
  report_volume_states
  report_containers
  report_stray_timers
  report_proxies
  report_route_tables
  if [[ -n $probe_runs_checks && -n $has_inventory ]]; then
    for_each_docker_directory check_space ''
    check_isolation
    check_firewall
    check_memory "${probed_names[@]}"
  fi
)

report_files() {
  local link file=${layout[drained_servers]/<deployment>/$present_name}
  local -a linked=() unverified=() drained_servers=()
  if [[ $current -ef $HERD_RELEASE ]] && is_intact "$HERD_RELEASE"; then
    report_string action keep
  else
    report_string action update
  fi
  for link in "${path_of[deployed]%/*}"/*; do
    if [[ $link -ef $HERD_RELEASE ]]; then
      linked+=("${link##*/}")
    fi
    if [[ -e ${path_of[unverified]/<service>/${link##*/}} ]]; then
      unverified+=("${link##*/}")
    fi
  done
  if [[ -f $file ]]; then
    mapfile -t drained_servers <"$file"
  fi

  report_list linked "${linked[@]}"
  report_list unverified "${unverified[@]}"
  report_list drained "${drained_servers[@]}"
  if [[ -e $drained_marker ]]; then
    report_flag is_drained
  fi
  if has_contents "$drained_marker" temporary; then
    report_flag is_expected_back
  fi
  print_report files "$host"
}

# Reports this deployment's containers, the adopted ones that can be pruned, and the running ones that nothing manages.
report_containers() {
  local id state
  if [[ -z $has_inventory ]] && ! read_inventory; then
    report_string error "Docker is not responding: ${REPLY:-the request timed out}"
    print_report container docker
    return 0
  fi

  for id in "${container_ids[@]}"; do
    state=${container[$id.state]}
    if [[ -n ${service_of[$id]-} ]]; then
      inspect_containers "$id" 2>/dev/null || continue # a job has replaced its container in the meantime
      report_mounts "$id"
      report_string service "${service_of[$id]}"
      report_records "${service_of[$id]}"
      report_volumes "$id" "${service_of[$id]}"
      if [[ $state == running && ! -e core/${service_of[$id]}.sh ]] && own_label "$id" gate; then
        report_needs_planner 'this member leaves, which needs its gate and --prune'
      fi
    elif can_be_pruned "$id"; then
      print_report adopted "${container[$id.name]}"
      continue
    elif [[ $state != running || -n ${owner_of[$id]-} ]] || is_scheduled "$id"; then
      continue
    fi
    if [[ $state == running ]]; then
      report_flag running
    fi
    report_string health "$state"
    report_string image "${container[$id.reference]}"
    print_report container "${container[$id.name]}"
  done
}

# Reports an absent container for each scheduled job that has none, as after `docker container prune`, and whose script
# has not run. Otherwise the caller would not find a deleted job, and its timer would keep running it.
report_stray_timers() {
  local file name
  [[ -n $has_inventory ]] || return 0
  for file in "${path_of[claim]%/*}"/*; do
    name=${file##*/}
    if has_timer "$name" && ! is_listed "$name" "${service_of[@]}" "${probed_names[@]}"; then
      report_string service "$name"
      report_records "$name"
      report_string health absent
      print_report container "$name"
    fi
  done
}

# report_records SERVICE: adds the state that must follow a service or a job to another host.
report_records() {
  local file=${path_of[jobs]/<service>/$1}/last-success
  if [[ -r $file ]]; then
    report_string last_success "$(<"$file")"
  fi
  if [[ -e ${path_of[kept_stopped]/<service>/$1} ]]; then
    report_flag is_kept_stopped
  fi
}

# report_volumes ID SERVICE: adds the volumes of an inspected container that hold valid data, and the transient ones
# that have files.
report_volumes() {
  local id=$1 name=$2 number storage
  local -a filled=() transient=()
  for number in ${container[$id.mounts]}; do
    [[ ${container[$id.mount.$number.type]} =~ ^(bind|volume)$ ]] || continue
    mounted_storage "$id" "$number"
    storage=$REPLY
    if has_state "$storage" old incoming complete; then
      continue
    elif find_data "$name" "$storage"; then
      if was_transient "$name" "$storage"; then
        transient+=("$REPLY")
      else
        filled+=("$REPLY")
      fi
    elif is_anonymous "$storage" && [[ -e ${path_of[anonymous_volumes]/<service>/$name} ]]; then
      # Those of jobs have no record, and are not kept.
      if has_files "${container[$id.mount.$number.source]}"; then
        filled+=("${container[$id.mount.$number.target]}")
      fi
    fi
  done
  report_list volumes "${filled[@]}"
  report_list transient "${transient[@]}"
}

check_isolation() {
  local name
  for name in $(print_exempt_services); do
    report_check '' isolation "$name" "it is suspended on this host until $name is deployed with it, or pruned"
  done
}

report_proxies() {
  local file proxy
  for file in haproxy/*.routes; do
    proxy=${file#*/}
    proxy=${proxy%.routes}
    [[ -f $file ]] || continue
    was_proxy_running "$proxy" || continue
    report_routes "$proxy"
    [[ -n $probe_runs_checks ]] || continue
    is_listed "$proxy" "${probed_names[@]}" || continue
    check_routes "$proxy"
    if [[ -f haproxy/$proxy.settings ]]; then
      check_certificates "$proxy" 0
    fi
  done
}
