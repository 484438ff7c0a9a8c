# shellcheck shell=bash
# Running a job and waiting for it.
import common/messages common/paths common/waiting docker/client docker/containers host/inventory host/ownership
import host/removal job/contents job/definition job/inputs job/results service/container/containers
import service/container/definition service/container/lock service/container/options service/container/settings
import service/inputs/secrets service/network/isolation service/volumes/data_guards service/create service/gate
import service/health

run_lock='' # the file descriptor of the lock that is held during a run

# lock_run wait|refuse: takes that lock. If a run is in progress, waits for it, or exits with status 3.
lock_run() {
  local file=${layout[job_lock]/<deployment>/$first_name}
  exec {run_lock}>"${file/<service>/$service}"
  if flock --nonblock "$run_lock"; then
    if exists "$service" && is_running "${id_of[$service]}"; then
      forget_details "${id_of[$service]}" # its run may have ended since it was inspected
    fi
    return 0
  elif [[ $1 == refuse ]]; then
    report_waiting "the job is already running"
    die "$waiting" "job $service is already running"
  fi
  log "waiting for the run that is in progress"
  show_activity "waiting for the run of $service that is in progress"
  flock "$run_lock"
  end_activity
  require_inventory
}

# create_job_container [FLAG...]: replaces the container with one that has not been started.
create_job_container() {
  local name
  if exists "$service"; then
    name=${container[${id_of[$service]}.name]}
    if [[ $run_state == service ]]; then
      change_container stop "$name" || true
      remove_container "$name" # its anonymous volumes may hold data
    else
      remove_container --volumes "$name" # those of a job would pile up
    fi || die "$could_not_run" "cannot remove the previous container $service"
  fi
  create_container "$service" "${plain_flags[@]}" "$@" "--label=org.herdc.job=$job_key" ||
    die "$could_not_run" "failed to create container $service"
  inspect_run
}

# Runs the job, or completes a run that has lost its script, and records the result.
run_job() {
  local status=0
  local -a run_flags=("${restore_flags[@]}")
  if [[ $run_state == running ]]; then
    announce_running
  else
    require_only_writer
    emptied_volume_flags run_flags
    create_job_container "${run_flags[@]}"
    commit_access || die "$could_not_run" "failed to unload the previous firewall rules"
    start_container "$service" || status=$?
    if ((status != 0)); then
      record_failure "${id_of[$service]}" "$job_key" "could not start"
      die "$status" "failed to start container $service"
    fi
    inspect_run
  fi

  flock --unlock "$service_lock" # a deployment may update a scheduled job while it runs
  trap die_while_job_runs INT TERM
  finish_run
}

die_while_job_runs() {
  die "$failed" "interrupted; job $service keeps running, and the next" \
    "$(advice 'run of this script' deployment) records its result"
}

announce_running() {
  local id=${id_of[$service]}
  log "waiting for the run that started at $(format_time "${container[$id.started]}")"
}

# Waits until the container has stopped, enforces the timeout, and records the result.
finish_run() {
  local id status
  while [[ $run_state == running ]]; do
    show_activity "waiting until job $service has finished"
    id=${id_of[$service]} status=0
    wait_for_container "$id" || status=$?
    if ((status == 124)); then
      # Record it first: a process that exits with status 0 when it is stopped has still not finished its work.
      record_failure "$id" "$run_key" "timed out after $timeout_seconds s"
      change_container stop "$id" || die "$failed" "failed to stop $service after its timeout"
    elif ((status != 0)); then
      wait_for_docker || exit "$failed"
    fi

    require_inventory
    inspect_run
    if [[ $run_state == absent ]]; then
      record_failure - "$run_key" "the container was removed"
    fi
  done
  if [[ $run_state == ended ]]; then
    record_run
  fi
  remove_run_inputs
}

# wait_for_container ID: returns 124 once the job's timeout has passed, counted from the start of the container.
wait_for_container() {
  local id=$1 seconds_left=0 # for `timeout`, this means no limit
  if ((timeout_seconds > 0)); then
    seconds_since "${container[$id.started]}"
    seconds_left=$((timeout_seconds > REPLY ? timeout_seconds - REPLY : 1))
  fi
  timeout --foreground "$seconds_left" docker wait "$id" &>/dev/null {service_lock}>&- {run_lock}>&-
}

# conclude_run always|on_failure: logs the result of the last run, and exits if it has failed. The argument tells when
# to print the output of the run.
conclude_run() {
  if [[ $1 == always ]]; then
    docker logs --tail 1000 "$service" 2>&1 | hide_secrets || true
  elif [[ ${last_run[result]} == failed ]]; then
    show_log "$service" || true
  fi
  [[ ${last_run[result]} == succeeded ]] || die "$failed" "job $service failed ${last_run[detail]}"
  log "succeeded ${last_run[detail]}"
}
