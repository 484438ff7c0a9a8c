# shellcheck shell=bash
# --- Commands ---

plan() {
  list_containers
  require_adoptable
  prepare_volumes
  if exists "$service.next" || exists "$service.prev" || was_adopting; then
    log "a previous run was interrupted or is waiting for other hosts; a run without --plan resumes it first"
  fi
  if exists "$service.prev" && ! exists "$service"; then
    id_of[$service]=${id_of[$service.prev]}
  elif was_adopting && ! exists "$service"; then
    id_of[$service]=${id_of[$service.pre-herd]-}
  fi
  decide
  require_safe_start
  report
}

status() {
  list_containers
  if ! exists "$service"; then
    log "absent"
    return "$failed"
  fi
  decide
  check_health
  local definition='up to date'
  [[ $action == keep || $action == restart ]] || definition="out of date ($action)"
  log "$(describe_state), started $live_started, definition $definition"
  [[ -z $check_output ]] || log "$(hide_secrets <<<"$check_output")"
  ((live_restarts == 0)) || log "Docker has restarted the container $live_restarts times"
  if [[ $action != keep || $live_state != running ]] || is_crashing; then
    return "$failed"
  elif [[ $live_health != healthy && $live_health != none ]]; then
    return "$waiting"
  fi
}

# Implements --plan and --status with --json.
describe() {
  local health=absent
  list_containers
  require_adoptable
  check_volumes
  if exists "$service.next" || exists "$service.prev" || exists "$service.surge" || was_adopting || has_unreported_outcome; then
    report_flag unfinished
  fi
  decide
  [[ -z ${HERD_SECRETS-} ]] || require_safe_start # a deployment is about to follow
  if exists "$service"; then
    check_health
    health=$live_state
    [[ $live_state != running || $live_health == none ]] || health=$live_health
    [[ $live_state != running && $live_state != restarting ]] || ! is_crashing || health='crash loop'
    report_process
    report_string image "$live_image"
    if is_leader; then report_flag leader; fi
  fi
  report_string health "$health"
  for_each_image find_local_image || report_flag needs_image
  report_service
}

report_process() {
  [[ $live_state != running ]] || report_flag running
  report_string restart_count "${live_restarts#0}"
}

report_service() {
  report_string action "${action/adopt/replace}"
  report_list changes "${changes[@]}"
  report_list abandons "${abandoned[@]}"
  report_list notes "${notes[@]}"
  print_report service "$service"
}

# for_each_image COMMAND: calls COMMAND REFERENCE ID DIGEST for the images of the service and its gate.
for_each_image() {
  local code=0
  "$1" "$image" "$recorded_id" "$recorded_digest" || code=$?
  [[ -z $gate_image || $gate_image == "$image" ]] || "$1" "$gate_image" "$gate_id" "$gate_digest" || code=$?
  return "$code"
}

pull() { for_each_image pull_or_report || return "$could_not_run"; }

pull_or_report() {
  ! get_image "$@" || return 0
  report_string summary "${tried[1]#registry: }"
  print_report image "$1"
  return 1
}

begin_changes() {
  acquire_lock "$first_name-$service"
  find_inputs # again, because the previous holder of the lock may have changed the files
  list_containers
  require_adoptable
  prepare_volumes
  trap '' PIPE # on Ctrl-C or a lost connection, the reader of our output exits first
}

up() {
  begin_changes
  trap 'abort interrupted' INT TERM HUP
  repair
  decide
  require_safe_start
  report
  write_names keep
  prepare_network
  case $action in
    add | adopt | restart | replace)
      require_own_member
      stage_inputs
      ;;
    reload) stage_inputs ;;
  esac
  trap 'on_exit "$?"' EXIT
  [[ $action == adopt ]] || restore_name
  case $action in
    reload | 'update in place' | restart) join_network ;;
  esac
  case $action in
    add) add ;;
    adopt) adopt ;;
    reload) reload ;;
    'update in place') update_in_place ;;
    restart) restart ;;
    replace) replace ;;
  esac
  finish
}

finish() {
  local result=0
  await || result=$?
  case $result in
    "$failed") abort "container $service is unhealthy (state: $(describe_state))" ;;
    "$waiting")
      log "$reachable_count of ${#hosts[@]} hosts are reachable on port $ready_port; run this script on ${missing[*]}"
      report_waiting "$reachable_count of ${#hosts[@]} hosts are reachable on port $ready_port, but not ${missing[*]}"
      ;;
    *) log "healthy" ;;
  esac
  trap - EXIT
  if [[ $result == "$waiting" && -n $stopped_old$adopted ]]; then
    record_inputs # the next run resumes from here and can still roll back
    return "$result"
  fi
  [[ -z $stopped_old$adopted$inputs_installed ]] || trap '' INT TERM HUP # no rollback after this point
  [[ -z $inputs_installed ]] || commit_inputs
  [[ -z $adopted ]] || end_adoption
  [[ $adopting != yes ]] || end_adoptions completed # otherwise the deployment ends them
  ((result == converged)) || return "$result"
  record_image || log_error "cannot write to $state_root/state: images/gc.sh may remove the previous image"
  [[ -z $stopped_old ]] || remove_previous
  [[ -n $keep_surge ]] || ! exists "$service.surge" || remove_surge
  write_names
  commit_network
  leave_gate works || return "$?"
  [[ $action == keep ]] || show_manual_steps
  record_volumes rename
  record_anonymous_volumes
  record_filled_volumes
  report_process
  report_service
}

remove_previous() {
  remove_timer "$service" # the previous container may be that of a job
  docker_quiet rm "$service.prev" || die "$failed" "cannot remove $service.prev"
  if exists "$service.failed"; then docker_quiet rm "$service.failed" || true; fi
}

usage() {
  cat <<END
Usage: ${0##*/} [--dry-run | --status | --pull | --leave | --break-lock] [OPTION...]
       ${0##*/} --exec [--rm] [--tty] [-- COMMAND...]

Create or update the container of service $service on this host. The script is idempotent.
Hosts: ${hosts[*]}

If the service sets rolling_update.gate, that program, the rolling-update gate, must approve each replacement of the
container. It keeps too many members of an ensemble from stopping at once.

Options:
  --dry-run       Show what would be done; --plan is an alias
  --status        Print the status of the container
  --json          Print a report as JSON, and the log on the standard error
  --pull          Only fetch the images that the service needs
  --restart[=ID]  Replace the container even if it is up to date, but only once for each ID
  --surge         Only start the new version as $service.surge, for a proxy to use during the update
  --keep-surge    Do not remove that container after the update
  --end-surge     Only remove that container
  --exec          Run COMMAND, or a shell, in the container; with --rm in a new one, and with --tty on a terminal
  --wait SECONDS  Timeout for the health check and for the rolling-update gate (default: 60)
  --gate-wait=N   Wait at most N seconds for the gate's approval (default: as for --wait)
  --require-peers Without a gate, do not stop a running container while another host of the service is unreachable
  --adopt         Replace the unmanaged container in \`adopts\` or of the same name, and keep it as $service.pre-herd
  --discard-changes=CONTAINER
                  Adopt that container even if it has changed files outside its mounts
  --drop-mount=PATH
                  Adopt that container although the service does not have its writable mount at PATH
  --leave         Remove the container from a host that was removed from the service; data is kept
  --force         Bypass the rolling-update gate, for example when the other members are permanently lost
  --break-lock    Release a stale rolling-update lock, forget removed hosts and exit
  --init-volume   Start with empty volumes after the data on this host has been lost
  --allow-data-change=VOLUME
                  Replace the container even if the new one does not have the data that is in VOLUME now
  --allow-init-change
                  Accept a new value of a variable that the image reads only when it initializes its data
  --help          Show this help and exit

Environment:
  HERD_HOST       Name of this host (default: the short host name)
  HERD_SECRETS    Directory with one file per delivered secret (default: use the copies from an earlier run)

Exit status: 0 success, 1 failure (a failed replacement is rolled back), 2 could not run, 3 waiting for other hosts or
for the rolling-update gate.
END
}

parse_seconds() { # VARIABLE OPTION VALUE
  if [[ ! $3 =~ ^[0-9]{1,5}$ ]]; then
    die "$could_not_run" "$2 requires a number of seconds, got $3"
  fi
  printf -v "$1" %d "$((10#$3))"
}

parse_options() {
  local is_dry_run=''
  while (($# > 0)); do
    case $1 in
      --dry-run | --plan) is_dry_run=yes ;;
      --status | --pull | --surge) mode=${1#--} ;;
      --end-surge) mode=end_surge ;;
      --keep-surge) keep_surge=yes ;;
      --restart) restart_token=$(date +%s%N) ;;
      --restart=?*) restart_token=${1#*=} ;;
      --exec) mode=execute ;;
      --rm) is_temporary=yes ;;
      --tty) terminal=(--tty) ;;
      --) further_args=("${@:2}") && break ;;
      --json) start_reports ;;
      --allow-data-change=?*) allowed_volumes+=("${1#*=}") ;;
      --allow-init-change) allow_init_change=yes ;;
      --drop-mount=?*) dropped_mounts[${1#*=}]=yes ;;
      --break-lock) mode=break_lock ;;
      --leave) mode=leave ;;
      --adopt) adopting=yes ;;
      --adopt=any) adopting=any ;;
      --discard-changes=?*) discarded+=("${1#*=}") ;;
      --force) force=yes ;;
      --init-volume) init_volume=yes ;;
      --wait) parse_seconds wait_seconds --wait "${2-}" && shift ;;
      --wait=*) parse_seconds wait_seconds --wait "${1#*=}" ;;
      --gate-wait=*) parse_seconds gate_seconds --gate-wait "${1#*=}" ;;
      --require-peers) require_peers=yes ;;
      --help | -h) usage && exit 0 ;;
      *) die "$could_not_run" "unknown option $1; see --help" ;;
    esac
    shift
  done
  [[ ${#further_args[@]} == 0 || $mode == execute || -n $on_demand ]] || die "$could_not_run" "unexpected words after --; see --help"
  [[ -z $is_dry_run || $mode == status ]] || mode=plan
  [[ -n $report_fd && ($mode == plan || $mode == status) ]] || return 0
  [[ $mode == plan ]] || unset HERD_SECRETS
  mode=describe
}

# A report requires every file only if a deployment, which provides the secrets, is about to follow.
find_needed_inputs() {
  case $mode:${HERD_SECRETS-} in
    pull:*) ;;
    describe:?*) mode=plan find_inputs ;;
    *) find_inputs ;;
  esac
}

service_main() {
  parse_options "$@"
  if is_removed_host; then
    removed_host_main
    return
  fi
  [[ $mode != up && $mode != plan && $mode != pull ]] || require_pins "$service" || exit "$failed"
  find_host
  require_docker
  identify_service "$service"
  if [[ $mode == execute || $mode == end_surge ]]; then
    "$mode"
    return
  fi
  find_roll_digest # before compute_desired, which may replace the image reference with a host-specific ID
  if [[ $mode == surge ]]; then
    mode=up # it fetches the image, and needs every file
    compute_desired
    surge
    return
  fi
  compute_desired
  find_needed_inputs
  "$mode"
}
