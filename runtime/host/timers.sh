# shellcheck shell=bash
# The names of the systemd units of scheduled jobs, and their removal. job/timer.sh installs them.
import common/messages common/paths host/ownership

# timer_name JOB: returns the name of a job's units, without their suffix, in REPLY.
timer_name() { REPLY=herd-$first_name-job-$1; }

# has_timer JOB
has_timer() {
  timer_name "$1"
  [[ -e $unit_directory/$REPLY.timer ]]
}

# remove_timer JOB: stops and deletes the units of a job, if it has any.
remove_timer() {
  has_timer "$1" || return 0
  timer_name "$1"
  local name=$REPLY
  systemctl disable --quiet --now "$name.timer" || die "$failed" "failed to stop $name.timer"
  systemctl reset-failed "$name.service" 2>/dev/null || true
  rm -f -- "$unit_directory/$name".{service,timer}
  systemctl daemon-reload
}
