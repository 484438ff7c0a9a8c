# shellcheck shell=bash
# --- what runs at boot ---
#
# dockerd starts the containers by itself. The unit runs the up script after it, which mends what a power cut left
# half done and says in the journal what does not work. It finds the tree by a link, so the tree may move.

boot_unit='' # name of the unit beside this script; empty when these machines run no services

prepare_boot() {
  local there=/etc/systemd/system/$boot_unit link=/var/lib/herd/tree/$cluster here tree
  [[ -n $boot_unit ]] || return 0
  here=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd -P)
  tree=${here%/machines/*}
  if [[ $(readlink -- "$link") != "$tree" ]] && todo "update in place: $link, where the services of $cluster are started from"; then
    mkdir -p -- "${link%/*}"
    ln -sfn -- "$tree" "$link.herd-new"
    mv -T -- "$link.herd-new" "$link"
  fi
  if [[ ! -d /run/systemd/system ]]; then
    line "$host: no systemd runs here, so nothing runs core/*-up.sh at boot; docker still starts the containers"
    return
  fi
  if ! cmp --silent -- "$here/$boot_unit" "$there" && todo "add: the unit $boot_unit"; then
    install -m 0644 -- "$here/$boot_unit" "$there.herd-new"
    mv -T -- "$there.herd-new" "$there"
    reload_units
  fi
  name_host_at_boot
  if ! systemctl is-enabled --quiet "$boot_unit" 2>/dev/null && todo "update in place: enable $boot_unit"; then
    systemctl enable --quiet "$boot_unit" || left_to_do "left to you: systemctl did not enable $boot_unit"
  fi
}

reload_units() { systemctl daemon-reload || left_to_do "left to you: systemctl daemon-reload failed"; }

# A machine that was prepared under another name than its own (HERD_HOST) goes by it at boot, too.
name_host_at_boot() {
  local file=/etc/systemd/system/$boot_unit.d/host.conf own text=''
  own=$(hostname -s)
  [[ $host == "${own,,}" ]] || text=$'[Service]\nEnvironment=HERD_HOST='$host
  [[ $text != "$(cat -- "$file" 2>/dev/null)" ]] || return 0
  todo "update in place: the name of this machine in $boot_unit" || return 0
  if [[ -n $text ]]; then
    mkdir -p -- "${file%/*}"
    printf '%s\n' "$text" >"$file.herd-new"
    mv -T -- "$file.herd-new" "$file"
  else
    rm -f -- "$file"
  fi
  reload_units
}
