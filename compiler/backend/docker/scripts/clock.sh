# shellcheck shell=bash
# --- Time synchronization ---

readonly max_skew=1 # seconds
readonly clock_packages=(chrony ntp ntpsec openntpd systemd-timesyncd)

# Installs chrony unless another NTP client is installed. Certificates, logs and leases depend on synchronized clocks.
prepare_clock() {
  local package kept=''
  for package in "${clock_packages[@]}"; do
    ! is_installed "$package" || kept=$package
  done
  if [[ -z $kept ]] && begin_change "add: the package chrony"; then
    install_package chrony || manual_step "install an NTP client; installing chrony failed (see the error above)"
  fi
  report_skew
}

# Reports excessive clock skew. The offset is known only if chrony is running.
report_skew() {
  local off
  command -v chronyc >/dev/null || return 0
  off=$(chronyc -n tracking 2>/dev/null | sed -n 's/^System time *: *\([0-9]*\)\..*/\1/p') || return 0
  if ((${off:-0} >= max_skew)); then
    manual_step "the clock is off by $off s; run \`chronyc makestep\` before starting services on this host"
  fi
}
