# shellcheck shell=bash
# --- Boot unit ---
#
# dockerd starts the containers by itself. The unit then runs the group's up script, which recovers from operations that
# a power failure interrupted and logs unhealthy services to the journal. The unit reaches the generated directory
# through a symlink, so the directory can be moved. The files of boot.d complete it with the disks of each service.

boot_unit='' # name of the unit file next to this script; empty if the machine group runs no services

prepare_boot() {
  local there=/etc/systemd/system/$boot_unit link=/var/lib/herd/tree/$deployment here tree text
  [[ -n $boot_unit ]] || return 0
  here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd -P)
  tree=${here%/machines/*}
  # machines/deploy.sh sets HERD_RELEASE and manages the link itself.
  if [[ -z ${HERD_RELEASE-} && $(readlink -- "$link") != "$tree" ]] && begin_change "update in place: $link, the link from which the services of $deployment start at boot"; then
    mkdir -p -- "${link%/*}"
    ln -sfn -- "$tree" "$link.herd-new"
    mv -T -- "$link.herd-new" "$link"
  fi
  if [[ ! -d /run/systemd/system ]]; then
    print_line "$host: systemd is not running, so core/*-up.sh will not run at boot; Docker still starts the containers"
    return
  fi
  text=$(LC_ALL=C && shopt -s nullglob && cat -- "$here/$boot_unit" "$here"/boot.d/*.conf)
  if [[ $text != "$(cat -- "$there" 2>/dev/null)" ]] && begin_change "add: the unit $boot_unit"; then
    printf '%s\n' "$text" >"$there.herd-new"
    chmod 0644 -- "$there.herd-new"
    mv -T -- "$there.herd-new" "$there"
    reload_units
  fi
  configure_boot_host
  if ! systemctl is-enabled --quiet "$boot_unit" 2>/dev/null && begin_change "update in place: enable $boot_unit"; then
    systemctl enable --quiet "$boot_unit" || manual_step "enable $boot_unit; systemctl enable failed"
  fi
}

reload_units() { systemctl daemon-reload || manual_step "reload the systemd units; systemctl daemon-reload failed"; }

# Passes a HERD_HOST override on to the boot unit, in a drop-in file.
configure_boot_host() {
  local file=/etc/systemd/system/$boot_unit.d/host.conf own text=''
  own=$(hostname -s)
  [[ $host == "${own,,}" ]] || text=$'[Service]\nEnvironment=HERD_HOST='$host
  [[ $text != "$(cat -- "$file" 2>/dev/null)" ]] || return 0
  begin_change "update in place: HERD_HOST in $boot_unit" || return 0
  if [[ -n $text ]]; then
    mkdir -p -- "${file%/*}"
    printf '%s\n' "$text" >"$file.herd-new"
    mv -T -- "$file.herd-new" "$file"
  else
    rm -f -- "$file"
  fi
  reload_units
}
