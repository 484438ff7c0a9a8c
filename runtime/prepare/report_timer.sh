# shellcheck shell=bash
# The timer that publishes the report of this host for the cluster's alerts.
import common/files common/messages common/paths common/project common/this_host
import host/ownership prepare/boot prepare/steps

# prepare_report_timer GROUP SECONDS: installs and starts the timer, or removes it if SECONDS is empty.
prepare_report_timer() {
  local group_name=$1 seconds=$2 name=herd-$first_name.report is_new=''
  if [[ -z $seconds ]]; then
    remove_report_timer "$name"
    return 0
  fi
  prepare_report_directory
  if ! has_systemd; then
    log "systemd is not running; for the alerts, schedule machines/$group_name/report.sh every $seconds s"
    return 0
  fi

  install_unit "$name.service" "$(print_report_unit "$group_name")" || true
  if install_unit "$name.timer" "$(print_report_timer "$group_name" "$seconds")"; then
    is_new=yes
  fi
  enable_unit "$name.timer"
  if [[ -z $is_new ]] && systemctl is-active --quiet "$name.timer"; then
    return 0
  elif begin_change "update in place: start $name.timer" && ! systemctl restart "$name.timer"; then
    manual_step "start $name.timer; systemctl restart failed"
  fi
}

# The node exporter mounts this directory, which is in memory, so Docker cannot start that container without it.
prepare_report_directory() {
  local directory=${path_of[reports]} file=${path_of[report_tmpfiles]}
  local line="d $directory 0755 root root"
  if [[ ! -d $directory ]] && begin_change "add: the directory $directory"; then
    install -d -m 0755 -- "${directory%/*}" "$directory" || die "$failed" "cannot create $directory"
  fi
  if has_systemd && ! has_contents "$file" "$line" && begin_change "add: $file"; then
    write_durably "$file" 0644 "$line" || die "$failed" "cannot write $file"
  fi
}

# remove_report_timer NAME
remove_report_timer() {
  local name=$1
  [[ -e $unit_directory/$name.timer ]] && begin_change "remove: the unit $name.timer" || return 0
  systemctl disable --quiet --now "$name.timer" || manual_step "stop $name.timer; systemctl disable failed"
  rm -f -- "$unit_directory/$name".{service,timer} "${path_of[report_tmpfiles]}"
  reload_units
}

# print_report_unit GROUP: it does not require Docker, so that it reports that too. The journal gets only its errors.
print_report_unit() {
  cat <<END
# Installed by machines/$1/prepare.sh. Do not edit.
[Unit]
Description=Report of this host for the alerts of cluster $cluster
After=docker.service
StartLimitIntervalSec=0

[Service]
Type=oneshot
Environment=HERD_HOST=$host
ExecStart=${path_of[tree]}/machines/$1/report.sh
TimeoutStartSec=10min
SyslogLevel=notice
LogLevelMax=notice
END
}

# print_report_timer GROUP SECONDS
print_report_timer() {
  cat <<END
# Installed by machines/$1/prepare.sh. Do not edit.
[Unit]
Description=Report of this host for the alerts of cluster $cluster

[Timer]
OnActiveSec=$2
OnUnitInactiveSec=$2
AccuracySec=1s

[Install]
WantedBy=timers.target
END
}
