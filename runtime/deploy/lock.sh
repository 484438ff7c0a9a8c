# shellcheck shell=bash
# The deployment lock, which keeps two deployments from changing a host at once.
#
# It spans many connections, so it is a file, /run/herd/DEPLOYMENT.deployment, with two lines: "TOKEN OWNER", where
# OWNER is a JSON object that describes the caller, and the deployment's identity. A second lock lasts for one
# operation.
import common/messages common/paths common/project common/report common/this_host
import deploy/builds deploy/history deploy/identify deploy/revision deploy/session host/takeover

readonly lost_lock='this deployment lost its lock: the host rebooted, or another deployment took over'

# The results of holds_lock.
holder_token=''
holder=''
holder_identity=''

# enter_operation [--shared]: waits for the running operations, which may belong to a deployment that has lost its
# connection. Those with --shared do not wait for each other. Descriptor 9 holds that lock until this script exits, so
# commands that may start a daemon run with `9>&-`.
enter_operation() {
  make_run_directory
  exec 9>"${path_of[operation_lock]}"
  flock "$@" --wait 900 9 ||
    die "$could_not_run" "a step of another deployment has been running for more than 15 minutes"
}

# Tests whether the caller holds the lock, and sets the variables above.
holds_lock() {
  holder_token='' holder='' holder_identity=''
  { read -r holder_token holder && read -r holder_identity; } 2>/dev/null <"${path_of[deployment_lock]}" || true
  [[ $holder_token == "$token" ]]
}

# require_free_lock BREAK: reports the holder and exits, unless the lock is free, has been idle for too long, or is held
# by BREAK, which is a token.
require_free_lock() {
  local breakable=$1 member
  if holds_lock || ! is_lock_active "${path_of[deployment_lock]}"; then
    return 0
  elif [[ ${holder_identity:-$identity} != "$identity" && -z $taking_over ]]; then
    refuse "this host is locked by $(describe_identity "$holder_identity")"
  elif [[ $breakable == "$holder_token" ]]; then
    return 0
  fi

  for member in user machine pid since; do
    report_member_of "$holder" "$member"
  done
  report_string token "$holder_token"
  print_report lock "$host"
  die "$locked" "another deployment holds the lock with the ID $holder_token: $holder"
}

# take_lock OWNER BREAK: takes the deployment lock, or exits like require_free_lock.
take_lock() {
  local owner=$1 breakable=$2
  require_free_lock "$breakable" # without waiting for the holder's present operation
  enter_operation
  # Ctrl-C does not end that wait. The write fails if the caller has gone, in which case nobody would release the lock.
  echo >&2 || exit "$could_not_run"
  require_free_lock "$breakable"
  printf '%s %s\n%s\n' "$token" "${owner//$'\n'/}" "$identity" >"${path_of[deployment_lock]}"
}

# require_lock [--shared]: exits unless the caller holds the lock, and keeps it from expiring.
require_lock() {
  enter_operation "$@"
  renew_lock
}

# Like require_lock, but does not wait for a running operation, such as the caller's own copy of a volume.
renew_lock() {
  holds_lock || die "$could_not_run" "$lost_lock"
  touch --no-create -- "${path_of[deployment_lock]}"
}

# Stores the record, the revision, the builds and the history, and releases the lock. Does not wait for a running
# operation, so that Ctrl-C takes effect at once; the next take_lock waits for it.
unlock() {
  local status=0
  if ! holds_lock; then
    [[ ! -s $work/record ]] || die "$could_not_run" "$lost_lock"
    return 0
  fi
  if [[ -s $work/record ]]; then
    store_record || status=$failed
  fi
  store_revision || status=$failed
  store_builds || status=$failed
  log_command || status=$failed
  rm -f -- "${path_of[deployment_lock]}"
  return "$status"
}
