# shellcheck shell=bash
# Measuring time, and waiting.
import common/paths

# Returns the uptime in REPLY, in hundredths of a second. SECONDS follows the wall clock, which may jump shortly after
# boot, and counting whole seconds would shorten a wait by up to one second.
read_uptime() {
  local seconds
  read -r seconds _ <"$system_root/proc/uptime"
  REPLY=$((10#${seconds/./}))
}

# seconds_since TIME: returns in REPLY how long ago a time was, in any format of date(1). The default zone is UTC.
seconds_since() {
  local now past
  printf -v now '%(%s)T' -1
  past=$(date --utc --date="$1" +%s)
  REPLY=$((now - past))
}

# wait_until SECONDS COMMAND...: repeats a command until it succeeds. Fails after the timeout. Most waits are short, so
# the pause grows from 0.1 s to 0.5 s.
wait_until() {
  local deadline=$((SECONDS + $1)) tenths=1
  until "${@:2}"; do
    ((SECONDS < deadline)) || return 1
    sleep "0.$tenths"
    tenths=$((tenths < 5 ? tenths + 1 : 5))
  done
}

# accepts_connection SECONDS HOST PORT: tests whether a TCP connection is established within the timeout.
accepts_connection() {
  # shellcheck disable=SC2016 # the inner shell expands these
  timeout "$1" bash -c 'exec 3<>"/dev/tcp/$1/$2"' - "$2" "$3" 2>/dev/null
}
