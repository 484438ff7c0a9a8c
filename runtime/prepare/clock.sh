# shellcheck shell=bash
# Time synchronization, on which certificates, logs and leases depend.
import prepare/packages prepare/steps

readonly max_clock_skew=1 # seconds

# Installs chrony unless another NTP client is installed. Needs read_packages.
prepare_clock() {
  if ! has_ntp_client && begin_change "add: the package chrony" && ! install_package chrony; then
    manual_step "install an NTP client; installing chrony failed (see the error above)"
  fi
  report_clock_skew
}

has_ntp_client() {
  local package
  for package in "${clock_packages[@]}"; do
    if is_installed "$package"; then
      return 0
    fi
  done
  return 1
}

# The offset is known only if chrony is running. It prints "System time     : 2.000012 seconds slow of NTP time".
report_clock_skew() {
  local tracking seconds
  command -v chronyc >/dev/null || return 0
  tracking=$(exec chronyc -n tracking 2>/dev/null) || return 0
  [[ $tracking =~ System\ time\ *:\ *([0-9]+)\. ]] || return 0

  seconds=${BASH_REMATCH[1]}
  if ((seconds >= max_clock_skew)); then
    manual_step "the clock is off by $seconds s; run \`chronyc makestep\` before starting services on this host"
  fi
}
