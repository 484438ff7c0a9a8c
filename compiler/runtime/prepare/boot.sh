# shellcheck shell=bash
# The boot unit, the unit of group/watcher.sh, and the units that restore /etc/hosts and the firewall rules.
#
# dockerd starts the containers by itself. The boot unit then runs the group's up script, which recovers from
# operations that a power failure interrupted and logs unhealthy services to the journal. The units reach the generated
# directory through a symlink, so the directory can be moved.
import common/files common/messages common/paths common/project common/this_host host/ownership prepare/steps

# prepare_boot GROUP BOOT_UNIT: installs and enables the units. BOOT_UNIT is the name of a generated file, or empty if
# the group runs no services.
prepare_boot() {
  local group_name=$1 unit=$2
  link_generated_directory
  if has_systemd; then
    prepare_names_unit "$group_name"
    firewall_unit_text "$group_name"
    run_unit "herd-$first_name.firewall.service" "$REPLY"
  fi
  [[ -n $unit ]] || return 0
  if ! has_systemd; then
    log "systemd is not running, so the services will not be checked at boot; Docker still starts the containers"
    return 0
  fi

  install_unit "$unit" "$(<"$generated_directory/machines/$group_name/$unit")" || true
  configure_boot_host "$unit"
  enable_unit "$unit"
  watcher_unit_text "$group_name" "$unit"
  run_unit "herd-$first_name.watcher.service" "$REPLY" # at shutdown, systemd runs ExecStop only for active units
}

# prepare_names_unit GROUP
prepare_names_unit() {
  local unit=herd-$first_name.names.service
  names_unit_text "$1"
  install_unit "$unit" "$REPLY" || true
  enable_unit "$unit"
}

# names_unit_text GROUP: returns it in REPLY. cloud-init and the agents of providers may write /etc/hosts from a
# template at each boot, before the network counts as online. The firewall reads it when Docker or an agent starts.
names_unit_text() {
  read_text <<END
# Installed by machines/$1/prepare.sh. Do not edit.
[Unit]
Description=Hosts of cluster $cluster in /etc/hosts
Wants=network-online.target
After=network-online.target
Before=docker.service mesos-agent.service mesos-slave.service nomad.service

[Service]
Type=oneshot
ExecStart=${path_of[tree]}/machines/$1/prepare.sh --names

[Install]
WantedBy=multi-user.target
END
}

# firewall_unit_text GROUP: returns it in REPLY. At boot, the units of Docker and of an agent load the rules first.
firewall_unit_text() {
  read_text <<END
# Installed by machines/$1/prepare.sh. Do not edit.
[Unit]
Description=Firewall rules of cluster $cluster: restore lost ones
After=docker.service mesos-agent.service mesos-slave.service nomad.service
StartLimitIntervalSec=0

[Service]
Environment=HERD_HOST=$host
ExecStart=${path_of[tree]}/machines/$1/prepare.sh --watch-firewall
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
END
}

# run_unit UNIT TEXT: installs, enables and starts a unit.
run_unit() {
  local unit=$1 is_new=''
  if install_unit "$unit" "$2"; then
    is_new=yes
  fi
  enable_unit "$unit"
  if [[ -z $is_new ]] && systemctl is-active --quiet "$unit"; then
    return 0
  elif begin_change "update in place: start $unit" && ! systemctl restart "$unit"; then
    manual_step "start $unit; systemctl restart failed"
  fi
}

# watcher_unit_text GROUP BOOT_UNIT: returns it in REPLY. systemd stops units in reverse order, so the boot unit has
# ended before this one stops, and Docker and the network are still there. It does not require Docker, whose restart
# would then restart it.
watcher_unit_text() {
  local script=${path_of[tree]}/core/$1-up.sh
  read_text <<END
# Installed by machines/$1/prepare.sh. Do not edit.
[Unit]
Description=Containers of cluster $cluster: late disks and the shutdown
After=docker.service network-online.target
Before=$2
StartLimitIntervalSec=0

[Service]
Environment=HERD_HOST=$host
ExecStart=$script --watch=%n
ExecStop=$script --shutdown
TimeoutStopSec=infinity
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
END
}

link_generated_directory() {
  local link=${path_of[tree]}
  [[ -z ${HERD_RELEASE-} ]] || return 0 # machines/deploy.sh sets this variable, and manages the link itself
  [[ $(readlink -- "$link") != "$generated_directory" ]] || return 0
  begin_change "update in place: $link, the link from which the services of $deployment start at boot" || return 0

  mkdir -p -- "${link%/*}"
  replace_link "$generated_directory" "$link"
}

# install_unit UNIT TEXT: writes a unit file. Returns 1 if it was already up to date, and exits if it cannot be written.
install_unit() {
  local unit=$1 text=$2
  ! has_contents "$unit_directory/$unit" "$text" || return 1
  if begin_change "add: the unit $unit"; then
    write_durably "$unit_directory/$unit" 0644 "$text" || die "$failed" "cannot write $unit_directory/$unit"
    reload_units
  fi
}

# enable_unit UNIT
enable_unit() {
  local unit=$1
  if systemctl is-enabled --quiet "$unit" 2>/dev/null; then
    return 0
  elif begin_change "update in place: enable $unit" && ! systemctl enable --quiet "$unit"; then
    manual_step "enable $unit; systemctl enable failed"
  fi
}

# configure_boot_host UNIT: passes a HERD_HOST override on to the unit, in a drop-in file.
configure_boot_host() {
  local unit=$1 short_name text=''
  local drop_in=$unit_directory/$unit.d/host.conf
  short_name=$(hostname -s)
  if [[ $host != "${short_name,,}" ]]; then
    text=$'[Service]\nEnvironment=HERD_HOST='$host
  fi
  if has_contents "$drop_in" "$text" || ! begin_change "update in place: HERD_HOST in $unit"; then
    return 0
  fi

  if [[ -n $text ]]; then
    write_durably "$drop_in" 0644 "$text"
  else
    rm -f -- "$drop_in"
  fi
  reload_units
}

reload_units() {
  if ! systemctl daemon-reload; then
    manual_step "reload the systemd units; systemctl daemon-reload failed"
  fi
}
