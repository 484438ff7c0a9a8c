# shellcheck shell=bash
# The checks of the outcomes of a job. Whatever a deployment supplies, such as the image and the timer, is drift
# instead; see decision.sh.
import common/messages common/outcomes common/waiting docker/containers job/decision job/definition job/results
import job/timer service/container/containers service/container/settings service/inputs/inputs service/network/network
import service/network/unreferenced service/volumes/contents service/volumes/data_guards service/outcomes

readonly max_run_hours=24
readonly timeout_grace_seconds=60 # for a script to notice the timeout

# Runs all checks of the job, after decide_job.
check_job_outcomes() {
  local error
  check_volume_space
  check_volume_contents
  report_unreferenced_connections
  if has_lost_timeout; then
    report_check "$service" duration '' \
      "the present run has outlasted its script and its \`timeout\`; \`herdc run $(quoted "$service")\` stops it"
  elif [[ $job == scheduled ]]; then
    check_run_duration
  fi
  # Only root can read the secrets.
  [[ $job != once && $job_action == keep && $EUID == 0 ]] || return 0
  if error=$(require_startable 2>&1); then
    report_check "$service" start ''
  else
    error=${error##*"$script_name: "}
    report_check "$service" start '' "the job could not start now: ${error/; nothing was changed/}"
  fi
}

# Tests whether a run has exceeded its timeout, and no script is stopping it. One that does records the failure first.
has_lost_timeout() {
  local id=${id_of[$service]-}
  [[ $run_state == running && $id != "${last_run[id]}" ]] && ((timeout_seconds > 0)) || return 1
  seconds_since "${container[$id.started]}"
  ((REPLY > timeout_seconds + timeout_grace_seconds))
}

# Reports the check `duration`. Runs never overlap, so one that hangs suppresses all later ones.
check_run_duration() {
  local hours message=''
  if [[ $run_state == running ]]; then
    seconds_since "${container[${id_of[$service]}.started]}"
    hours=$((REPLY / 3600))
    if ((hours >= max_run_hours)) && was_due_since "$((EPOCHSECONDS - REPLY))"; then
      message="the present run has lasted $hours h, so the next one has not started. If it hangs, end it with"
      message+=" \`docker stop $(quoted "$service")\` on its host, and set the job's \`timeout\`"
    fi
  fi
  report_check "$service" duration '' "$message"
}

# Exits if a precondition of --run does not hold.
require_startable() {
  find_inputs strict
  check_job_volumes
  require_kept_data
  require_only_writer
  require_external_networks
}
