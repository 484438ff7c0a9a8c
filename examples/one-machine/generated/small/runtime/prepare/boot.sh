# shellcheck shell=bash
# The boot unit.
#
# dockerd starts the containers by itself. The unit then runs the group's up script, which recovers from operations that
# a power failure interrupted and logs unhealthy services to the journal. The unit reaches the generated directory
# through a symlink, so the directory can be moved. The files of boot.d complete it with the disks of each service.
import common/files common/messages common/paths common/project common/this_host prepare/steps

# prepare_boot UNIT_FILE: installs and enables a generated unit.
prepare_boot() {
  local unit_file=$1 unit=${1##*/}
  link_generated_directory
  if ! has_systemd; then
    log "systemd is not running, so the services will not be checked at boot; Docker still starts the containers"
    return 0
  fi

  install_boot_unit "$unit_file"
  configure_boot_host "$unit"
  if systemctl is-enabled --quiet "$unit" 2>/dev/null; then
    return 0
  elif begin_change "update in place: enable $unit" && ! systemctl enable --quiet "$unit"; then
    manual_step "enable $unit; systemctl enable failed"
  fi
}

link_generated_directory() {
  local link=$state_root/tree/$deployment
  [[ -z ${HERD_RELEASE-} ]] || return 0 # machines/deploy.sh sets this variable, and manages the link itself
  [[ $(readlink -- "$link") != "$generated_directory" ]] || return 0
  begin_change "update in place: $link, the link from which the services of $deployment start at boot" || return 0

  mkdir -p -- "${link%/*}"
  replace_link "$generated_directory" "$link"
}

# install_boot_unit UNIT_FILE: installs the file, followed by those in the boot.d next to it.
install_boot_unit() {
  local unit_file=$1 unit=${1##*/} text
  text=$(shopt -s nullglob && exec cat -- "$unit_file" "${unit_file%/*}"/boot.d/*.conf)
  if ! has_contents "$unit_directory/$unit" "$text" && begin_change "add: the unit $unit"; then
    write_durably "$unit_directory/$unit" 0644 "$text"
    reload_units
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
