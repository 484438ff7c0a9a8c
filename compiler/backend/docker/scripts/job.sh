# shellcheck shell=bash
# --- Jobs ---
#
# Each run gets a new container, which dockerd runs whatever happens to this script. The container stays until the next
# run, so a later script can still record its result. These files are in /var/lib/herd/jobs/NAME:
#
#   definition    the deployed definition, from describe_job
#   last          the result of the last run: CONTAINER_ID KEY RESULT DETAIL
#   succeeded     KEY and time of each definition that has succeeded; never pruned
#   last-success  the time at which the last successful run ended

job=''            # once, scheduled or manual; empty in the script of a service
image_source=''   # identifies the source of the image; empty if unknown
timeout_seconds=0 # 0 for no limit
on_demand=''      # set by --run
job_key=''        # identifies the definition
run_lock=''       # file descriptor of the lock that is held during a run

job_file() { printf '%s' "$state_root/jobs/$service/$1"; }

# write_job_file NAME: replaces the file with the standard input, atomically and durably.
write_job_file() {
  local file
  file=$(job_file "$1")
  { install -d -m 0755 -- "$state_root" && install -d -m 0700 -- "$state_root/jobs" "${file%/*}" &&
    cat >"$file.herd-new" && sync -- "$file.herd-new" && mv -T -- "$file.herd-new" "$file" && sync -- "${file%/*}"; } ||
    die "$failed" "cannot write $file"
}

# Sets `job_key`, a hash of what the job does. Limits, host names and the values of secrets are left out. A change to
# this function would run every job again.
find_job_key() {
  local flag kind name source
  job_key=$(
    {
      printf '%s\0' herd-job-1 "$first_name" "${image_source:-$image_id}"
      for flag in "${flags[@]}"; do
        case $flag in --entrypoint=* | --env=* | --mount=* | --user=* | --workdir=*) printf '%s\0' "$flag" ;; esac
      done
      while read_input; do
        [[ $kind != config ]] || printf '%s\0' "$name" "$(sha256sum <"$source")"
      done < <(each_input)
      printf '%s\0' "${secret_env[@]}" -- "${args[@]}"
    } | sha256sum
  )
  job_key=${job_key%% *}
}

describe_job() {
  image=$image_reference describe_desired
  ((timeout_seconds == 0)) || echo "--timeout=${timeout_seconds}s"
}

# Prints the mounts of the definition on standard input. `printf %q` starts some words with $'.
mount_flags() { grep -E "^([$]')?--mount="; }

# Tests whether the job was deployed with the desired mounts. Its container has the earlier ones until the next run.
has_deployed_mounts() {
  [[ -n $job && -r $(job_file definition) ]] && own_label "$live_id" job >/dev/null &&
    [[ $(mount_flags <"$(job_file definition)") == "$(describe_job | mount_flags)" ]]
}

# --- Results ---

run_state='' # absent, idle, running, ended (but not recorded yet), or service if the container is not a job's
run_key=''   # the `job_key` of the container
last_id='' last_key='' last_result='' last_detail=''

# Sets the variables above. The last_* variables also describe a run that is not recorded yet.
inspect_run() {
  local text ended
  [[ ! -r $(job_file last) ]] || read -r last_id last_key last_result last_detail <"$(job_file last)"
  run_state=absent
  list_containers
  exists "$service" || return 0
  require_managed "$service"
  text=$(docker container inspect --format '{{.State.FinishedAt}} {{index .Config.Labels "org.herdc.job"}}' "${id_of[$service]}") ||
    die "$could_not_run" "cannot inspect container $service"
  read -r ended run_key <<<"$text"
  if [[ -z $run_key ]] || { [[ $live_digest != "$desired_digest" ]] && ! own_label "$live_id" job >/dev/null; }; then
    run_state=service
  elif [[ $live_state == running || $live_state == paused ]]; then
    run_state=running
  elif [[ $live_state == created || ${id_of[$service]} == "$last_id" ]]; then
    run_state=idle
  else
    ended=$(format_time "$ended")
    run_state=ended last_key=$run_key last_result=failed last_detail="$ended ($live_exit_reason)"
    [[ $live_exit_reason != 'exit code 0' ]] || last_result=succeeded last_detail=$ended
  fi
}

format_time() { date --utc --date="$1" '+%F %T UTC'; }

has_succeeded() { grep -qs "^$job_key " "$(job_file succeeded)"; }

# Saves the last_* variables for the container ID.
record_run() { # ID
  local file
  file=$(job_file succeeded)
  if [[ $job == once && $last_result == succeeded ]] && ! grep -qs "^$last_key " "$file"; then
    { [[ ! -e $file ]] || cat -- "$file" && echo "$last_key $last_detail"; } | write_job_file succeeded
  fi
  [[ $last_result != succeeded ]] || write_job_file last-success <<<"$last_detail"
  last_id=$1
  write_job_file last <<<"$last_id $last_key $last_result $last_detail"
}

record_failure() { # ID KEY REASON
  last_key=$2 last_result=failed last_detail="$(format_time now) ($3)"
  record_run "$1"
}

# Makes a scheduled run that could not even start visible in the status.
record_early_exit() { # EXIT_CODE
  [[ $1 == "$could_not_run" && -d $(job_file '') ]] || return 0
  [[ ! -r $(job_file last) ]] || read -r last_id _ <"$(job_file last)"
  record_failure "${last_id:--}" - "could not start"
}

# --- Running ---

# Takes the lock that is held until the run has ended. A deployment waits for it, but --run exits with status 3.
lock_run() {
  exec {run_lock}>"/run/herd/$first_name-$service.running"
  ! flock --nonblock "$run_lock" || return 0
  [[ -z $on_demand ]] || { report_waiting "the job is already running" && die "$waiting" "job $service is already running"; }
  log "waiting for the run that is in progress"
  flock "$run_lock"
}

# Waits until the container has stopped, enforces the timeout, and records the result.
finish_run() {
  local left=0 code
  while [[ $run_state == running ]]; do
    if ((timeout_seconds > 0)); then
      left=$(($(date --utc --date="$live_started" +%s) + timeout_seconds - $(date +%s)))
      ((left > 0)) || left=1
    fi
    code=0
    timeout --foreground "$left" docker wait "${id_of[$service]}" >/dev/null 2>&1 {lock}>&- {run_lock}>&- || code=$?
    if ((code == 124)); then
      # Record it first: a process that exits with status 0 when it is stopped has still not finished its work.
      record_failure "${id_of[$service]}" "$run_key" "timed out after $timeout_seconds s"
      docker_quiet stop "${id_of[$service]}" || die "$failed" "failed to stop $service after its timeout"
    elif ((code != 0)); then
      wait_for_docker || exit "$failed"
    fi
    inspect_run
    [[ $run_state != absent ]] || record_failure - "$run_key" "the container was removed"
  done
  [[ $run_state != ended ]] || record_run "${id_of[$service]}"
}

# Replaces the container with one that has not been started.
create_job_container() {
  if exists "$service"; then
    [[ $run_state != service ]] || docker_quiet stop "${id_of[$service]}" || true
    # The anonymous volumes of a job would pile up, but those of a former service may hold data.
    [[ $run_state == service ]] || set -- --volumes
    docker_quiet rm "$@" "${id_of[$service]}" || die "$could_not_run" "cannot remove the previous container $service"
  fi
  create "$service" --restart=no --no-healthcheck --label=org.herdc.job="$job_key" ||
    die "$could_not_run" "failed to create container $service"
  inspect_run
}

# Runs the job, or completes a run that has lost its script. Exits if the run fails.
run_job() {
  if [[ $run_state == running ]]; then
    announce_running
  else
    require_only_writer
    create_job_container
    if ! start_container "$service"; then
      record_failure "${id_of[$service]}" "$job_key" "could not start"
      die "$failed" "failed to start container $service"
    fi
    inspect_run
  fi
  flock --unlock "$lock" # a deployment may update a scheduled job while it runs
  trap 'die "$failed" "interrupted; job $service keeps running, and the next run of this script records its result"' INT TERM
  finish_run
  report_run
}

announce_running() { log "waiting for the run that started at $(format_time "$live_started")"; }

# Prints the result and the output of the last run. Exits if it failed.
report_run() {
  if [[ -n $on_demand ]]; then
    docker logs --tail 1000 "$service" 2>&1 | hide_secrets || true
  elif [[ $last_result == failed ]]; then
    show_log "$service" || true
  fi
  [[ $last_result == succeeded ]] || die "$failed" "job $service failed $last_detail"
  log "succeeded $last_detail"
}

update_job_inputs() {
  inputs_changed || [[ -z $desired_inputs && -e $state_root/state/$service ]] || return 0
  prepare_network # for the validation of the files
  stage_inputs
  install_inputs
  commit_inputs
}

# --- Commands ---

# Sets `action` to keep, add, update or run, and `changes` to the reasons.
decide_job() {
  changes=() action=keep
  inspect_run
  [[ $job != scheduled ]] || require_timers
  if [[ ! -r $(job_file definition) ]]; then
    action=add
  else
    live_description=$(<"$(job_file definition)")
    find_differences describe_job
    inputs_changed || true
    find_timer_changes
    [[ $run_state != service ]] || changes+=("the container of a service is replaced")
    ((${#changes[@]} == 0)) || action=update
  fi
  [[ $job == once ]] || return 0
  if [[ $last_key != "$job_key" ]]; then # only the result of this definition matters
    last_result='' last_detail=$(sed -n "s/^$job_key //p" "$(job_file succeeded)" 2>/dev/null) || true
    [[ -z $last_detail ]] || last_result=succeeded
  fi
  if has_succeeded; then
    [[ $action == keep ]] || changes+=("this definition has already succeeded, so the job does not run again")
  elif [[ $run_state == running || $run_state == ended ]] && [[ $run_key == "$job_key" ]]; then
    action=run changes+=("an earlier deployment started this run; it is repeated only if it failed")
  else
    action=run
    [[ $last_key != "$job_key" ]] || changes+=("the last run failed $last_detail")
  fi
}

# Tests whether a scheduled run should have started more than a minute ago, but did not, because the previous run has not
# ended or the timer was not active.
is_overdue() {
  local since file due
  [[ $job == scheduled && $action == keep && $run_state != ended ]] || return 1
  since=$(stat --format=%Y -- "$(timer_path "$service" timer)") file=$(job_file last)
  if [[ $run_state == running ]]; then
    due=$(date --utc --date="$live_started" +%s)
  else
    due=$(stat --format=%Y -- "$file" 2>/dev/null) || due=0
  fi
  ((due < since)) || since=$due
  while read -r due; do
    (($(date --date="$due" +%s) + 60 >= $(date +%s))) || return 0
  done < <(TZ=UTC systemd-analyze calendar --base-time="@$since" "${calendar[@]}" | sed -n 's/^ *Next elapse: \(.* UTC\)$/\1/p')
  return 1
}

# Prints the time and the age of the last success, if there was one.
last_success() {
  local time=$last_detail minutes
  [[ $last_result == succeeded ]] || time=$(cat -- "$(job_file last-success)" 2>/dev/null) || return 0
  minutes=$((($(date +%s) - $(date --date="$time" +%s)) / 60))
  if ((minutes < 120)); then
    echo "$time ($minutes min ago)"
  elif ((minutes < 2880)); then
    echo "$time ($((minutes / 60)) h ago)"
  else
    echo "$time ($((minutes / 1440)) days ago)"
  fi
}

# Prints overdue, running, succeeded or failed. For a job that has not run, prints scheduled, manual or absent.
job_health() {
  if is_overdue; then
    echo overdue
  elif [[ $run_state == running ]]; then
    echo running
  elif [[ -n $last_result ]]; then
    echo "$last_result"
  elif [[ $job == once || $action == add ]]; then
    echo absent
  else
    echo "$job"
  fi
}

job_up() {
  local awaited=''
  [[ -z ${HERD_BOOT-} ]] || { job_at_boot && return; }
  lock_job
  if [[ $job == once ]]; then
    lock_run
    inspect_run
    [[ $run_state != running ]] || { announce_running && awaited=$run_key; }
    finish_run
    [[ $awaited != "$job_key" ]] || report_run
  fi
  decide_job
  report
  record_volumes rename
  [[ $action != keep ]] || return 0
  update_job_inputs
  record_image || log_error "cannot write to $state_root/state: images/gc.sh may remove the job's image"
  # Through its container, --prune finds a job that has never run.
  [[ $action == run ]] || [[ $run_state != absent && $run_state != service ]] || create_job_container
  install_timer
  describe_job | write_job_file definition
  [[ $action != run ]] || run_job
}

job_at_boot() {
  [[ $job != once ]] || has_succeeded || die "$failed" "job $service has not succeeded, and jobs do not run at boot"
}

lock_job() {
  trap '' PIPE HUP # the result must be recorded even if the connection is lost
  acquire_lock "$first_name-$service"
  find_inputs # again, because the previous holder of the lock may have changed the files
  list_containers
  prepare_volumes
}

job_now() {
  lock_job
  lock_run
  inspect_run
  [[ $run_state != running || ${#further_args[@]} == 0 ]] || die "$waiting" "job $service is already running"
  [[ $run_state == running ]] || { finish_run; update_job_inputs; }
  run_job
}

job_plan() {
  list_containers
  prepare_volumes
  decide_job
  report
}

job_status() {
  local health next
  decide_job
  health=$(job_health) next=$(next_run)
  log "$health${last_result:+; last run $last_result $last_detail}${next:+; next run $next}"
  [[ $action == keep ]] || report
  [[ $action == keep && $health != failed && $health != overdue ]]
}

job_describe() {
  list_containers
  check_volumes
  decide_job
  report_string health "$(job_health)"
  [[ $run_state != running ]] || report_flag running
  [[ ! -r $(job_file definition) ]] || report_string image "$(sed -n 's/^--image-id=//p' "$(job_file definition)")"
  report_string last_run "${last_result:+$last_detail}"
  report_string last_success "$(last_success)"
  report_string next_run "$(next_run)"
  for_each_image find_local_image || report_flag needs_image
  report_service
}

job_pull() { pull; }

# Removes what a deleted job leaves behind, except for the record of its successes. Returns 3 while it is running.
remove_job() { # CONTAINER JOB
  [[ -d $state_root/jobs/$2 ]] || return 0
  remove_timer "$2"
  if [[ $live_state == running ]] && own_label "$1" job >/dev/null; then
    log_error "$1 was not removed: the job is still running"
    report_waiting "the job is still running" "$2"
    return "$waiting"
  fi
  rm -f -- "$state_root/jobs/$2"/{definition,last,last-success}
}

job_usage() {
  cat <<END
Usage: ${0##*/} [--run | --dry-run | --status | --pull] [OPTION...]
       ${0##*/} --run -- ARGUMENT...
       ${0##*/} --exec [--rm] [--tty] [-- COMMAND...]

Deploy job $service on ${hosts[0]}. The script is idempotent: it installs the timer of a job that has a schedule, and runs
any other job unless the same definition has already succeeded on this host.

Options:
  --run           Run the job now and print its output, even if it has already succeeded; ARGUMENTs follow its own
  --exec          Run COMMAND, or a shell, in the container; with --rm in a new one, and with --tty on a terminal
  --dry-run       Show what would be done; --plan is an alias
  --status        Print the result of the last run and the time of the next one
  --json          Print a report as JSON, and the log on the standard error
  --pull          Only fetch the job's image
  --init-volume   Start with empty volumes after the data on this host has been lost
  --allow-data-change=VOLUME
                  Replace the container even if the new one does not have the data that is in VOLUME now
  --help          Show this help and exit

Environment:
  HERD_HOST       Name of this host (default: the short host name)
  HERD_SECRETS    Directory with one file per delivered secret (default: use the copies from an earlier run)

Exit status: 0 success, 1 the job failed, 2 could not run, 3 --run found that the job is already running.
END
}

job_main() {
  local word
  local -a options=()
  while (($# > 0)) && [[ $1 != -- ]]; do
    word=$1
    shift
    case $word in
      --run) on_demand=yes ;;
      --help | -h) job_usage && return ;;
      --leave | --break-lock | --restart* | --*surge) die "$could_not_run" "$word does not apply to a job; see --help" ;;
      *) options+=("$word") ;;
    esac
  done
  parse_options "${options[@]}" "$@"
  [[ $mode == up ]] || on_demand=''
  [[ -z $on_demand ]] || trap 'record_early_exit "$?"' EXIT
  [[ $mode == status || $mode == describe ]] || require_pins "$service" || exit "$failed"
  find_host
  require_docker
  identify_service "$service"
  [[ $mode != execute ]] || execute
  compute_desired
  find_needed_inputs
  find_job_key
  if [[ -n $on_demand ]]; then job_now; else "job_$mode"; fi
  [[ $mode != up ]] || report_service
}
