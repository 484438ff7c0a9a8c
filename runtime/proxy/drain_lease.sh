# shellcheck shell=bash
# The time limit of a drain. A caller that is killed, as a cancelled CI job is after a few seconds, cannot enable the
# drained servers again, so a background process on this host does.
import common/files common/paths proxy/drain_files proxy/haproxy_api

drain_mutex='' # the file descriptor of the lock

# Waits until no other process changes the drained servers, such as an operation whose caller has lost its connection.
# The lock lasts until unlock_drain, or until this process exits.
lock_drain() {
  make_directory "${drained_list%/*}"
  exec {drain_mutex}>"${path_of[drain_lock]}"
  flock --wait 900 "$drain_mutex" || true
}

unlock_drain() { exec {drain_mutex}>&-; }

# start_drain_lease SECONDS: enables the drained servers that long after this process has exited, unless `drain_lease`
# has been deleted by then.
start_drain_lease() {
  local owner=$BASHPID
  echo "$owner" >"$drain_lease"
  watch_drain_lease "$owner" "$1" </dev/null &>/dev/null &
}

# watch_drain_lease OWNER SECONDS
watch_drain_lease() {
  local owner=$1 seconds_left=$2 silence
  detach_from_caller
  exec {silence}<> <(:) # reading from it waits without a process
  while ((seconds_left > 0)) && has_contents "$drain_lease" "$owner"; do
    read -r -t 1 -u "$silence" || true
    if [[ ! -d /proc/$owner ]]; then
      seconds_left=$((seconds_left - 1))
    fi
  done
  has_contents "$drain_lease" "$owner" || return 0

  lock_drain
  if has_contents "$drain_lease" "$owner"; then
    expire_drain
  fi
}

# Closes the connection and the locks of the caller, and leaves its directory, which is about to be deleted.
detach_from_caller() {
  local descriptor
  for descriptor in "/proc/$BASHPID/fd"/*; do
    descriptor=${descriptor##*/}
    if ((descriptor > 2)); then
      exec {descriptor}>&-
    fi
  done
  cd /
}

# Leaves it to the health checks whether the servers receive requests. The update may still be running, so its surge
# containers keep serving, and a later `resume` still waits for the checks.
expire_drain() {
  local server
  local -a servers
  read_servers "$drained_list" servers
  require_new_checks "${servers[@]}" || true # a proxy that is not running has forgotten the state
  set_servers 'state ready' "${servers[@]}" || true
  for server in "${servers[@]}"; do
    echo "$server" >>"$watched_list"
  done
  rm -f -- "$drained_list" "$drain_lease"
}
