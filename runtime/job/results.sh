# shellcheck shell=bash
# The state and the results of a job's runs.
#
# Each run gets a new container, which dockerd runs whatever happens to this script. The container stays until the next
# run, so a later script can still record its result.
import common/files common/waiting docker/containers host/inventory job/definition service/container/containers
import service/container/description service/container/settings docker/answers docker/flush docker/restarts

# The results of inspect_run. `run_state` is one of these:
#
#   absent    There is no container.
#   idle      The container has not started, or its result has been recorded.
#   running   A run is in progress.
#   ended     A run has ended, and its result has not been recorded yet.
#   service   The container is that of a service, which the job replaces.
run_state=''
run_key='' # the `job_key` of the container

# The last run, recorded or not. `result` is succeeded, failed or empty, and `detail` starts with its time.
declare -gA last_run=([id]='' [key]='' [result]='' [detail]='')

format_time() { date --utc --date="$1" '+%F %T UTC'; }

# set_last_run ID KEY RESULT DETAIL
set_last_run() { last_run=([id]=$1 [key]=$2 [result]=$3 [detail]=$4); }

read_last_run() {
  local id key result detail
  [[ -r $job_directory/last ]] || return 0
  read -r id key result detail <"$job_directory/last"
  set_last_run "$id" "$key" "$result" "$detail"
}

# Sets the variables above from the files and the table of containers.
inspect_run() {
  local id
  read_last_run
  find_service_containers
  run_state=absent
  exists "$service" || return 0
  require_managed "$service"
  id=$REPLY
  run_key=${container[$id.label.org.herdc.job]-}

  if ! is_job_container "$id"; then
    run_state=service
  elif [[ ${container[$id.state]} == running || ${container[$id.state]} == paused ]]; then
    run_state=running
  elif [[ ${container[$id.state]} == created || $id == "${last_run[id]}" ]]; then
    run_state=idle
  else
    run_state=ended
    read_ended_run "$id"
  fi
}

# is_job_container ID: the label alone does not tell, because a service may inherit it from its image.
is_job_container() {
  local id=$1
  [[ -n ${container[$id.label.org.herdc.job]-} ]] || return 1
  has_desired_definition "$id" || own_label "$id" job
}

# read_ended_run ID: sets `last_run` from a container that has exited.
read_ended_run() {
  local id=$1 reason ended
  ended=$(format_time "${container[$id.finished]}")
  if has_contents "$job_directory/interrupted" "$id"; then
    reason='stopped by a shutdown' # it has not finished its work, even if it has exited with status 0
  elif [[ ${container[$id.exit_code]} != 0 ]]; then
    describe_exit "$id"
    reason=$REPLY
  elif has_stop_flag "$id" true; then
    reason='stopped before its end'
  elif may_have_been_shut_down "$id"; then
    reason='Docker has restarted without live-restore, and may have stopped it'
  else
    set_last_run "$id" "$run_key" succeeded "$ended"
    return 0
  fi
  set_last_run "$id" "$run_key" failed "$ended ($reason)"
}

# succeeded_at KEY: returns in REPLY when a definition has succeeded. Fails if it has not.
succeeded_at() {
  local key time
  [[ -r $job_directory/succeeded ]] || return 1
  while read -r key time; do
    if [[ $key == "$1" ]]; then
      REPLY=$time
      return 0
    fi
  done <"$job_directory/succeeded"
  return 1
}

# For a job that runs once, only the result of the present definition matters. This replaces `last_run` accordingly.
focus_on_present_definition() {
  if [[ ${last_run[key]} == "$job_key" ]]; then
    return 0
  elif succeeded_at "$job_key"; then
    set_last_run "${last_run[id]}" "$job_key" succeeded "$REPLY"
  else
    set_last_run "${last_run[id]}" '' '' ''
  fi
}

# Saves `last_run`.
record_run() {
  local key=${last_run[key]} result=${last_run[result]} detail=${last_run[detail]} earlier=''
  if [[ $result == succeeded ]]; then
    if [[ $job != scheduled ]]; then # nothing would make up for its lost results
      flush_mounts "${last_run[id]}"
    fi
    if [[ $job == once ]] && ! succeeded_at "$key"; then
      if [[ -e $job_directory/succeeded ]]; then
        earlier=$(<"$job_directory/succeeded")$'\n'
      fi
      write_job_file succeeded "$earlier$key $detail"
    fi
    write_job_file last-success "$detail"
    if [[ -n $is_first_backup ]]; then
      record_backup_time
    fi
  fi
  write_job_file last "${last_run[id]} $key $result $detail"
}

# A first backup also succeeds if it finds an earlier backup, so only its output has the time of the latest one.
record_backup_time() {
  local lines
  lines=$(container_lines 10 'backup-time [0-9]{1,11}' logs --tail 10 "${last_run[id]}") || lines=''
  write_job_file last-backup "${lines:+$(format_time "@${lines##* }")}"
}

# record_failure ID KEY REASON
record_failure() {
  set_last_run "$1" "$2" failed "$(format_time now) ($3)"
  record_run
}

# inherit_last_success TIME: records a success on another host, unless there is one here. Ignores an invalid time.
inherit_last_success() {
  if [[ $1 =~ ^[0-9]{4}(-[0-9]{2}){2}\ [0-9:]{8}\ UTC$ && ! -e $job_directory/last-success ]] &&
    date --date="$1" &>/dev/null; then
    write_job_file last-success "$1"
  fi
}

# Prints the time and the age of the last success, if there was one.
print_last_success() {
  if [[ ${last_run[result]} == succeeded ]]; then
    print_with_age "${last_run[detail]}"
  elif [[ -r $job_directory/last-success ]]; then
    print_with_age "$(<"$job_directory/last-success")"
  fi
}

print_last_backup() {
  [[ -r $job_directory/last-backup ]] || return 0
  print_with_age "$(<"$job_directory/last-backup")"
}

# print_with_age TIME: prints nothing for an empty one.
print_with_age() {
  local time=$1 minutes
  [[ -n $time ]] || return 0
  seconds_since "$time"
  minutes=$((REPLY / 60))
  if ((minutes < 120)); then
    echo "$time ($minutes min ago)"
  elif ((minutes < 2880)); then
    echo "$time ($((minutes / 60)) h ago)"
  else
    echo "$time ($((minutes / 1440)) days ago)"
  fi
}
