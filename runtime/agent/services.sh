# shellcheck shell=bash
# The state of the host's services.

init=systemd # or upstart

use_upstart() { init=upstart; }

# is_active SERVICE
is_active() {
  local state
  if [[ $init == systemd ]]; then
    systemctl is-active --quiet "$1.service"
  else
    state=$(initctl status "$1" 2>/dev/null) && [[ $state != *\ stop/* ]]
  fi
}
