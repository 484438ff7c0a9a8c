# shellcheck shell=bash
# The command line of core/JOB.sh.
import common/messages common/outcomes common/paths common/pins common/project common/report docker/flush job/contents
import job/decision job/definition job/guard job/inputs job/outcomes job/results job/run job/timer
import service/container/changes service/container/definition service/container/image service/container/options
import service/container/settings service/inputs/copies service/inputs/inputs service/network/isolation
import service/network/network service/volumes/contents service/volumes/data_guards service/volumes/volumes
import service/begin service/exec service/incoming service/print service/reports service/status

job_usage() {
  cat <<END
Usage: $script_name [--run | --dry-run | --status | --print | --pull] [OPTION...]
       $script_name --run -- ARGUMENT...
       $script_name --exec [--rm] [--tty] [-- COMMAND...]

Deploy job $service on ${hosts[0]}. The script is idempotent: it installs the timer of a job that has a schedule, and
runs any other job unless the same definition has already succeeded on this host.

Options:
  --run           Run the job now and print its output, even if it has already succeeded; ARGUMENTs follow its own
  --exec          Run COMMAND, or a shell, in the container; with --rm in a new one, and with --tty on a terminal
  --dry-run       Show what would be done
  --status        Print the result of the last run and the time of the next one, and run the checks
  --print         Print the \`docker run\` command for this host, without the values of secrets
  --json          Print a report as JSON, and the log on the standard error
  --checks        With --status --json, run the checks too
  --pull          Only fetch the job's image
  --init-volume=[HOST:]VOLUME
                  Start with an empty VOLUME after its data was lost on this host; deletes nothing
  --allow-data-change=VOLUME
                  Replace the container even if the new one does not have the data that is in VOLUME now
  --allow-init-change
                  Accept a new value of a variable that the image reads only when it initializes its data
  --help          Show this help and exit

Environment:
  HERD_HOST       Name of this host (default: the short host name)
  HERD_SECRETS    Directory with one file per delivered secret (default: use the copies from an earlier run)

Exit status: 0 success, 1 the job failed, 2 could not run, 3 --run found that the job is already running.
END
}

job_main() {
  local wants_run='' mode
  local -a words=()
  while (($# > 0)) && [[ $1 != -- ]]; do
    case $1 in
      --run) wants_run=yes ;;
      --leave | --break-lock | --stop | --test | --restart* | --*surge)
        die "$could_not_run" "$1 does not apply to a job; see --help"
        ;;
      *) words+=("$1") ;;
    esac
    shift
  done
  parse_options "${words[@]}" "$@"
  mode=${options[mode]}
  if [[ -z $wants_run ]]; then
    reject_further_args
  elif [[ -n $mode_option ]]; then
    die "$could_not_run" "--run and $mode_option are mutually exclusive"
  elif [[ $mode == up ]]; then
    mode=run
  fi

  load_project
  locate_job
  case $mode in
    help) job_usage ;;
    print) print_command ;;
    *) run_job_command "$mode" ;;
  esac
}

# run_job_command MODE
run_job_command() {
  local mode=$1
  if [[ $mode == run ]]; then
    trap 'record_early_exit "$?"' EXIT
  fi
  if [[ ! $mode =~ ^(status|describe)$ ]]; then
    require_pins "$service" || exit "$failed"
  fi
  identify_service

  case $mode in
    pull) load_definition ;;
    up | run | plan | status | describe | receive)
      load_desired_state "${further_args[@]}"
      describe_job
      ;;
  esac
  case $mode in
    up) deploy_job ;;
    run) run_job_now ;;
    plan) plan_job ;;
    status) show_job_status ;;
    describe) describe_job_state ;;
    pull) pull_images ;;
    execute) execute ;;
    receive) receive_volume_here ;;
  esac
}

# record_early_exit STATUS: makes a scheduled run that could not even start visible in the status.
record_early_exit() {
  [[ $1 == "$could_not_run" && -d $job_directory ]] || return 0
  read_last_run
  record_failure "${last_run[id]:--}" - "could not start"
}

# --- Commands that change something ---

begin_job_changes() {
  trap '' PIPE HUP # the result must be recorded even if the connection is lost
  lock_and_inspect
  check_job_volumes
  require_kept_data
  require_usable_external_data
  create_volumes
  accept_losses
  remove_outdated_containers
}

deploy_job() {
  if [[ -n ${HERD_BOOT-} ]]; then
    if [[ $job == once ]] && ! is_success_temporary && ! succeeded_at "$job_key"; then
      die "$failed" "job $service has not succeeded, and jobs do not run at boot"
    fi
    print_service_report ''
    return 0
  fi

  begin_job_changes
  if [[ $job == once ]]; then
    await_earlier_run
  fi
  decide_job
  require_possible_action
  log_action "$job_action"
  record_volumes rename
  if is_success_temporary && [[ $job_action == run ]]; then
    write_job_file succeeded '' # otherwise, an earlier success would excuse a failure of this run
  fi
  if [[ $job_action != keep ]]; then
    install_job
    flush_host
  fi
  if [[ $job_action == run ]]; then
    if find_guard_argument; then
      load_desired_state "$REPLY" # which keeps `job_key`
    fi
    run_job
    conclude_deployed_run
  fi
  record_volume_contents
  print_service_report "$job_action"
}

# Completes the run of an earlier deployment. If that was of the same definition, its failure is that of this one.
await_earlier_run() {
  local awaited_key=''
  lock_run wait
  inspect_run
  if [[ $run_state == running ]]; then
    announce_running
    awaited_key=$run_key
  fi
  finish_run
  if [[ $awaited_key == "$job_key" && -z $is_first_backup ]]; then # that one may have new secrets
    conclude_run on_failure
  fi
}

# `herdc deploy` and the playbook check the state of each job at their end, which sets their exit status.
conclude_deployed_run() {
  if [[ ${last_run[result]} == failed && -n $may_fail && -n ${HERD_RELEASE-} && -n $report_fd ]]; then
    log "failed ${last_run[detail]}; the deployment continues"
  else
    conclude_run on_failure
  fi
}

install_job() {
  update_job_inputs
  record_image || log_error "cannot write to ${path_of[state]%/*}: a cleanup may remove the job's image"
  if [[ $job_action != run ]] && needs_idle_container; then
    create_job_container
  fi
  inherit_last_success "${options[last_success]}"
  update_job_access
  install_timer
  write_job_file definition "$job_description"
}

# A run that is in progress keeps its rules until the next one starts.
update_job_access() {
  if has_current_access; then
    return 0
  fi
  prepare_network
  if [[ $run_state != running ]]; then
    commit_network
  fi
}

update_job_inputs() {
  if find_input_changes || [[ -z $desired_inputs && -e ${path_of[state]/<service>/$service} ]]; then
    prepare_network # for the validation of the files
    stage_inputs
    if [[ $run_state == running ]]; then
      detach_run_inputs
    fi
    install_inputs
    commit_inputs
  fi
}

# Implements --run.
run_job_now() {
  begin_job_changes
  lock_run refuse
  inspect_run
  if [[ $run_state != running ]]; then
    finish_run
    require_identity_support
    update_job_inputs
  elif ((${#further_args[@]} > 0)); then
    die "$waiting" "job $service is already running"
  fi
  find_unfilled_volumes
  run_job
  verify_restore
  conclude_run always
  print_service_report ''
}

# --- Commands that only look ---

plan_job() {
  look_at_containers
  check_job_volumes
  require_kept_data
  require_usable_external_data
  log_missing_volumes
  decide_job
  require_possible_action
  log_action "$job_action"
}

show_job_status() {
  local state next_run
  look_at_containers
  decide_job
  state=$(print_job_health)
  next_run=$(print_next_run)
  log "$state${last_run[result]:+; last run ${last_run[result]} ${last_run[detail]}}${next_run:+; next run $next_run}"
  if [[ $job_action != keep ]]; then
    log_action "$job_action"
  fi
  check_job_outcomes
  [[ $job_action == keep && $state != failed && $state != overdue && -z $has_failed_check ]]
}

# Implements --dry-run and --status with --json.
describe_job_state() {
  look_at_containers
  check_job_volumes
  if [[ -n ${HERD_SECRETS-} ]]; then # a deployment is about to follow
    require_data_in_place
    require_usable_external_data
  fi
  decide_job
  if [[ -n ${HERD_SECRETS-} ]]; then
    require_possible_action
  fi
  report_string health "$(print_job_health)"
  if [[ $run_state == running ]]; then
    report_flag running
  fi
  if [[ -r $job_directory/definition ]]; then
    report_string image "$(sed -n 's/^--image-id=//p' "$job_directory/definition")"
  fi
  report_string last_run "${last_run[result]:+${last_run[detail]}}"
  report_string last_success "$(print_last_success)"
  report_string last_backup "$(print_last_backup)"
  report_string next_run "$(print_next_run)"
  report_missing_images
  report_emptied_volumes
  print_service_report "$job_action"
  if [[ -n ${options[checks]} ]]; then
    check_job_outcomes
  fi
}
