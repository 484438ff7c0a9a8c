# shellcheck shell=bash
# The runs of a job.
# shellcheck disable=SC2016 # the variables in single quotes are those of jq
import chronos/jobs common/messages launcher/current launcher/http launcher/json launcher/options launcher/process
import common/untrusted launcher/retries launcher/state

offer_seconds=15 # the time in which a queued run gets an offer, if an agent has room
masters=''       # the HOST:PORT of the Mesos masters, separated by commas, if they are known
run_state=''     # the job's state in Chronos's memory: "idle", "queued" or "N running"

set_masters() { masters=$1; }

engine_health() {
  load live chronos/health.jq
  if is_read_only; then # a deployment without changes is judged by its dry run
    examine_run
  fi
}

fetch_run_state() {
  fetch summary "$api/jobs/summary"
  run_state=$(query summary --arg name "$name" 'run_states[$name] // "idle"')
}

# Prints an object with the state of each job's last task, unless no master can be read. Only the leader does not
# redirect.
last_tasks() (
  local master
  use_mesos_login
  for master in ${masters//,/ }; do
    set_addresses "http://$master"
    limit_download send '/master/tasks?limit=1000&order=des' --fail --max-time 10 >"$work/tasks" 2>/dev/null || continue
    query tasks -c '.tasks | map(select(.name | strings | startswith("ChronosTask:"))) | group_by(.name)
      | map(max_by(.id | split(":")[1]) | {(.name | ltrimstr("ChronosTask:")): .state}) | add | values' 2>/dev/null |
      grep . && return 0
  done
  return 0
)

last_task() { last_tasks | jq -r --arg name "$name" '.[$name] | values'; }

is_overdue() { holds live --arg now "$(TZ=$zone date +%FT%T)" 'is_overdue($now)'; }

# Chronos counts neither a run that it cannot start nor a task that was rejected or killed.
examine_run() {
  local task since=$SECONDS
  fetch_run_state
  while task=$(last_task) && [[ $run_state == queued && $task != @(TASK_STAGING|TASK_STARTING|TASK_RUNNING) ]]; do
    if ((SECONDS - since >= offer_seconds)); then
      set_failures 'its run stays queued: it fits no agent, or Mesos has rejected its task'
      break
    fi
    sleep 1
    fetch_run_state
  done

  if [[ $task == @(TASK_ERROR|TASK_KILLED|TASK_DROPPED|TASK_GONE*) ]]; then
    set_failures "its last task ended as $task"
  elif [[ $run_state == idle ]] && is_overdue; then
    set_failures "its run of $next_run has not started"
  fi
  if [[ -n $failures ]]; then
    set_health failed
  fi
}

engine_run() {
  start_once PUT "$api/job/$name"
  log "queued; $(advice --status "\`herdc status\`") shows the result"
}
