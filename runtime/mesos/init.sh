# shellcheck shell=bash
# Starting and disabling services, with systemd or Upstart.
import agent/log agent/private_files agent/services agent/values common/files common/messages mesos/package

settle_seconds=5 # how long the agent must stay up after a restart

set_settle_seconds() { settle_seconds=$1; }

find_init() {
  if [[ -d /run/systemd/system ]]; then
    command -v systemctl >/dev/null || abort "$could_not_run" "systemd is running, but systemctl is not installed"
  elif command -v initctl >/dev/null; then
    use_upstart
  elif ! command -v systemctl >/dev/null; then
    abort "$could_not_run" "this host has neither systemd nor Upstart"
  fi
}

# Prints the canonical name of a unit, which is the same for all of its aliases.
unit_of() { systemctl show --property=Id "$1.service"; }

stop_service() {
  if [[ $init == systemd ]]; then
    systemctl stop "$1.service"
  else
    initctl stop "$1"
  fi
}

start_agent() {
  if [[ $init == systemd ]]; then
    systemctl enable "$program.service" >/dev/null 2>&1 || true
    systemctl restart "$program.service"
  elif is_active "$program"; then
    # `initctl restart` would keep the job's previous configuration.
    initctl stop "$program" >/dev/null && initctl start "$program" >/dev/null
  else
    initctl start "$program" >/dev/null
  fi
}

# Fails if the agent is not running. With Upstart, prints its status and PID, so that a respawn can be detected.
agent_state() {
  is_active "$program" || return 1
  if [[ $init == upstart ]]; then
    initctl status "$program" 2>/dev/null
  fi
}

stays_up() {
  local first second
  first=$(agent_state) || return 1
  for ((second = 0; second < settle_seconds; ++second)); do
    sleep 1
    [[ $(agent_state || printf 'down\n') == "$first" ]] || return 1
  done
}

# Disables a service. The Mesos package includes a ZooKeeper server and a master, which start automatically.
disable_service() {
  if [[ $init == systemd ]]; then
    disable_systemd_service "$1"
  else
    disable_upstart_service "$1"
  fi
}

# Equivalent to `systemctl mask`, but also works before the unit is installed.
disable_systemd_service() {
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

disable_upstart_service() {
  local override=/etc/init/$1.override text=''
  if [[ -f $override ]] && grep -qx manual "$override"; then
    return 0
  fi
  begin_change "add: disable the service $1" || return 0
  if [[ -s $override ]]; then
    text=$(<"$override")$'\n'
  fi
  write_durably "$override" 0644 "${text}manual"
  if is_active "$1"; then
    stop_service "$1"
  fi
}

# The agent exits if Docker does not respond yet. The script prepare-mesos-agent creates the directories that ClusterD
# expects after each boot: without its root cgroup, the first task aborts the agent. Any change of that file restarts
# all agents. Source: ClusterD 1.11.0-0.9.0, `Cgroups2IsolatorProcess::prepare` and src/slave/main.cpp.
install_drop_in() {
  local count=${#changes[@]}
  [[ $init == systemd && $program == mesos-agent ]] || return 0
  put_file /etc/herd/prepare-mesos-agent "${runtime_files['mesos/prepare-mesos-agent']}"
  put_file /etc/systemd/system/mesos-agent.service.d/herd.conf \
    "$(printf '%s\n' '[Unit]' After=docker.service '' '[Service]' 'ExecStartPre=/bin/sh /etc/herd/prepare-mesos-agent')"
  ((${#changes[@]} > count)) || return 0
  mark_private_changed
  if [[ $mode == up ]]; then
    systemctl daemon-reload
  fi
}
