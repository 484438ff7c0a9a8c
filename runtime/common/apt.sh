# shellcheck shell=bash
# Changing Debian packages while other programs may hold the locks of apt and dpkg. A new host installs upgrades for
# minutes after its first boot. apt's own DPkg::Lock::Timeout covers neither `apt-get update` nor `apt-mark`.
import common/messages

readonly max_apt_wait_seconds=900

# The errors of apt 1.0 to 3.0 (apt-pkg/contrib/fileutl.cc) and of dpkg 1.17 to 1.22 (lib/dpkg/file.c).
readonly apt_lock_error='Could not get lock|locked by .*process'

apt_get() { run_apt get "$@"; }
apt_mark() { run_apt mark "$@"; }

# run_apt get|mark ARG...: runs apt-get or apt-mark without questions, and repeats it while it fails because of a lock.
# Returns its last status.
run_apt() {
  local start=$SECONDS errors reason status
  errors=$(mktemp) || return
  while :; do
    status=0
    show_activity "running apt-$*"
    # A daemon that a package starts must not inherit descriptor 9, the lock of the script.
    DEBIAN_FRONTEND=noninteractive "apt-$1" "${@:2}" 2>"$errors" 9>&- || status=$?
    ((status != 0 && SECONDS - start < max_apt_wait_seconds)) || break
    reason=$(grep -m 1 -E "$apt_lock_error" "$errors") || break
    log_waiting "for another package manager, for up to $((max_apt_wait_seconds / 60)) minutes: ${reason#E: }"
    sleep 5
  done
  end_activity
  cat -- "$errors" >&2
  rm -f -- "$errors"
  return "$status"
}
