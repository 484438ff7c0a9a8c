# shellcheck shell=bash
# Making new log limits take effect. dockerd applies them only at startup, and not on a reload.
import common/files common/paths prepare/dockerd prepare/steps

readonly unlimited_logs_file=${path_of[unlimited_logs]} # has the PID of a dockerd that runs without the limits

record_unlimited_logs() {
  make_run_directory
  pid_of_dockerd || true # then the file is empty
  printf %s "$REPLY" >"$unlimited_logs_file"
}

runs_without_log_limits() {
  local pid
  pid_of_dockerd || return 1
  pid=$REPLY
  has_contents "$unlimited_logs_file" "$pid" && kill -0 "$pid" 2>/dev/null
}

# Restarts dockerd if that cannot disturb anything, as on a new host, and otherwise reports a manual step.
apply_log_limits() {
  local running
  runs_without_log_limits || return 0
  if has_systemd && running=$(docker ps --quiet) && [[ -z $running ]]; then
    begin_change "update in place: restart Docker, which runs no containers, to limit the size of logs" || return 0
    if systemctl restart docker; then
      return 0
    fi
  fi
  manual_step "run systemctl restart docker; until then, container logs have no default size limit"
}
