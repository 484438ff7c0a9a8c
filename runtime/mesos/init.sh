# shellcheck shell=bash
# Starting and disabling services with systemd.
import agent/log agent/private_files agent/services agent/values common/messages mesos/package

settle_seconds=5 # how long the agent must stay up after a restart

set_settle_seconds() { settle_seconds=$1; }

require_systemd() {
  command -v systemctl >/dev/null || abort "$could_not_run" "systemctl is not installed; a Mesos agent requires systemd"
}

# Prints the canonical name of a unit, which is the same for all of its aliases.
unit_of() { systemctl show --property=Id "$1.service"; }

stop_service() { systemctl stop "$1.service"; }

start_agent() {
  systemctl enable "$program.service" >/dev/null 2>&1 || true
  systemctl restart "$program.service"
}

stays_up() {
  local second
  is_active "$program" || return 1
  for ((second = 0; second < settle_seconds; ++second)); do
    sleep 1
    is_active "$program" || return 1
  done
}

# Disables a service. The Mesos package includes a ZooKeeper server and a master, which start automatically.
# Equivalent to `systemctl mask`, but also works before the unit is installed.
disable_service() {
  local unit=/etc/systemd/system/$1.service
  [[ $(readlink "$unit") != /dev/null ]] || return 0
  if [[ -e $unit ]]; then
    manual_step "remove $unit, which herdc does not manage, so that $1 can be disabled"
    return 0
  fi
  begin_change "add: disable the service $1" || return 0
  if is_active "$1"; then
    stop_service "$1"
  fi
  mkdir -p /etc/systemd/system
  ln -sfn /dev/null "$unit"
  systemctl daemon-reload
}

# The agent exits if Docker does not respond yet. The script prepare-mesos-agent creates the directories that ClusterD
# expects after each boot: without its root cgroup, the first task aborts the agent. Any change of that file restarts
# all agents. Source: ClusterD 1.11.0-0.9.0, `Cgroups2IsolatorProcess::prepare` and src/slave/main.cpp.
install_drop_in() {
  local count=${#changes[@]}
  [[ $program == mesos-agent ]] || return 0
  put_file /etc/herd/prepare-mesos-agent "${runtime_files['mesos/prepare-mesos-agent']}"
  put_file /etc/systemd/system/mesos-agent.service.d/herd.conf \
    "$(printf '%s\n' '[Unit]' After=docker.service '' '[Service]' 'ExecStartPre=/bin/sh /etc/herd/prepare-mesos-agent')"
  ((${#changes[@]} > count)) || return 0
  mark_private_changed
  if [[ $mode == up ]]; then
    systemctl daemon-reload
  fi
}
