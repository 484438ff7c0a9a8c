# shellcheck shell=bash
# The checks of the outcomes of a job. Whatever a deployment supplies, such as the image and the timer, is drift
# instead; see decision.sh.
import common/messages common/outcomes job/decision service/contents
import service/data_guards service/inputs service/network service/outcomes service/settings service/unreferenced

# Runs all checks of the job, after decide_job.
check_job_outcomes() {
  local error
  check_volume_space
  check_volume_contents
  report_unreferenced_connections
  # Only root can read the secrets.
  [[ $job != once && $job_action == keep && $EUID == 0 ]] || return 0
  if error=$(require_startable 2>&1); then
    report_check "$service" start ''
  else
    error=${error##*"$script_name: "}
    report_check "$service" start '' "the job could not start now: ${error/; nothing was changed/}"
  fi
}

# Exits if a precondition of --run does not hold.
require_startable() {
  find_inputs strict
  check_job_volumes
  require_kept_data
  require_only_writer
  require_external_networks
}
