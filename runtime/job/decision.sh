# shellcheck shell=bash
# Deciding whether a job must be updated or run, and how healthy it is. Nothing here changes anything.
import docker/containers docker/images host/inventory job/definition job/guard job/results job/timer
import service/container/changes service/container/containers service/container/definition service/container/options
import service/container/settings service/inputs/inputs service/network/isolation service/volumes/data_guards
import service/volumes/hidden_files service/volumes/volumes

job_action=''     # the result of decide_job: keep, add, update or run
has_new_inputs='' # set by decide_job if a secret or a configuration file has changed

# Checks the volumes of a job, and sets `abandoned`. Each run starts with new anonymous volumes.
check_job_volumes() {
  check_declared_volumes
  if ! has_deployed_mounts; then
    find_hidden_files
    find_unmounted_data
  fi
}

# Tests whether the job was deployed with the desired mounts. A run that was in progress then has the earlier ones.
has_deployed_mounts() {
  [[ -r $job_directory/definition ]] && exists "$service" || return 1
  inspect_role "$service"
  own_label "$REPLY" job || return 1
  has_desired_mounts "$(<"$job_directory/definition")"
}

# has_desired_mounts DESCRIPTION
has_desired_mounts() { [[ $(print_mount_lines <<<"$1") == "$(print_mount_lines <<<"$job_description")" ]]; }

# Tests whether a job that does not run now needs a new container. Through that, --prune finds a job that has never run,
# and a later deployment finds its volumes, so it must not have those of an earlier definition.
needs_idle_container() {
  case $run_state in
    absent | service) return 0 ;;
    idle) ! has_desired_mounts "${container[${id_of[$service]}.label.org.herdc.definition]-}" ;;
    *) return 1 ;;
  esac
}

# Prints the mounts of the description on the standard input. `printf %q` starts some words with $'.
print_mount_lines() { grep -E "^([$]')?--mount="; }

# Exits if the job could no longer use its data outside the volumes.
require_usable_external_data() {
  [[ -r $job_directory/definition ]] || return 0
  require_same_external_init_env "$(<"$job_directory/definition")"
}

# Sets `job_action`, and `changes` to its reasons.
decide_job() {
  forget_changes
  has_new_inputs=''
  inspect_run
  if [[ $job == scheduled ]]; then
    require_timers
  fi

  job_action=add
  if [[ -r $job_directory/definition ]]; then
    find_job_changes
    job_action=keep
    if ((${#changes[@]} > 0)); then
      job_action=update
    fi
  fi
  if [[ $job == once ]]; then
    decide_to_run
  fi
}

# Exits if the job needs a new container, now or for its next run, and this host cannot create it.
require_possible_action() {
  if [[ $job_action != keep ]]; then
    require_identity_support
  fi
}

# Tests whether --init-volume names one of the job's volumes.
has_given_up_volume() {
  local storage
  for storage in "${volume_storage[@]}"; do
    if is_given_up "$storage"; then
      return 0
    fi
  done
  return 1
}

find_job_changes() {
  compare_descriptions "$(<"$job_directory/definition")" "$job_description"
  # `docker system prune --all` removes the image of a job that is not running. A new image is a change already.
  if ((${#changes[@]} == 0)) && ! find_local_image "$image" "$recorded_id" "$recorded_digest"; then
    add_change "image $image is missing"
  fi
  if find_input_changes; then
    has_new_inputs=yes
  fi
  find_timer_changes
  find_access_drift
  find_transience_changes
  find_given_up_disks
  if has_given_up_volume; then
    add_change "its volumes are initialized" # otherwise a deployment would skip the job, and mark no new disk
  fi
  if [[ $run_state == service ]]; then
    add_change "the container of a service is replaced"
  fi
}

# A job without a schedule runs until its definition has succeeded once.
decide_to_run() {
  focus_on_present_definition
  if is_guard_due || [[ -n $is_first_backup && -n $has_new_inputs ]]; then
    job_action=run
    return 0
  elif succeeded_at "$job_key"; then
    if [[ $job_action != keep ]]; then
      add_change "this definition has already succeeded, so the job does not run again"
    fi
    return 0
  fi

  job_action=run
  if has_unrecorded_run; then
    add_change "an earlier deployment started this run; it is repeated only if it failed"
  elif [[ ${last_run[result]} == succeeded ]]; then
    add_change "the data is older than the last run, which ended ${last_run[detail]}"
  elif [[ ${last_run[key]} == "$job_key" ]]; then
    add_change "the last run failed ${last_run[detail]}"
  fi
}

# Tests whether the job is a guard that has changed, or that has to claim or to initialize a volume.
is_guard_due() {
  is_guard || return 1
  if [[ $job_action == keep ]]; then
    find_guard_argument
  fi
}

# Tests whether a run of the present definition has started, and has no recorded result yet.
has_unrecorded_run() {
  [[ $run_key == "$job_key" ]] || return 1
  [[ $run_state == running || $run_state == ended ]]
}

# --- Health ---

# Prints overdue, running, succeeded or failed. For a job that has not run, prints scheduled, manual or absent.
print_job_health() {
  if is_overdue; then
    echo overdue
  elif [[ $run_state == running ]]; then
    echo running
  elif [[ -n ${last_run[result]} ]]; then
    echo "${last_run[result]}"
  elif [[ $job == once || $job_action == add ]]; then
    echo absent
  else
    echo "$job"
  fi
}

# Tests whether a scheduled run should have started, but did not, because the previous run has not ended or the timer
# was not active.
is_overdue() {
  local last_activity
  [[ $job == scheduled && $job_action == keep && $run_state != ended ]] || return 1
  if [[ $run_state == running ]]; then
    last_activity=$(date --utc --date="${container[${id_of[$service]}.started]}" +%s)
  else
    last_activity=$(stat --format=%Y -- "$job_directory/last" 2>/dev/null) || last_activity=0
  fi
  was_due_since "$last_activity"
}
