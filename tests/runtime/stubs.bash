# shellcheck shell=bash
# Replaces the programs that need root, a network or time. Each Bash under test reads this file through BASH_ENV, so a
# call of a stub costs no process. README.md describes the files in $FAKE.
if [[ $0 == */bin/docker && $0 != "$FAKE/bin/docker" ]]; then # the fake client, unless a test has replaced it
  return
fi
export SCRIPT_PID=${SCRIPT_PID:-$$}

log_call() { echo "${*//$'\n'/ }" >>"$FAKE/calls"; }

# real PROGRAM [ARG...]: runs the program that a stub hides.
real() { PATH=$REAL_PATH command "$@"; }

# is_in_fake_list FILE LINE
is_in_fake_list() {
  local line
  [[ -e $FAKE/$1 ]] || return 1
  while read -r line; do
    [[ $line != "$2" ]] || return 0
  done <"$FAKE/$1"
  return 1
}

chown() { log_call chown "$@"; }
df() { log_call df "$@" && echo 10 90 10 90; }
dmesg() { sed 's/^/[  900.000000] /' "$FAKE/kernel.log"; }
service() { log_call service "$@"; }
ss() { log_call ss "$@"; }
sync() { log_call sync "$@"; }
systemctl() { log_call systemctl "$@"; }
hostname() { echo ops1; }
mountpoint() { is_in_fake_list mounts "${*: -1}"; }

ip() {
  local stub_address
  log_call ip "$@"
  for stub_address in 127.0.0.1 ${FAKE_ADDRESSES-10.0.0.1}; do
    echo "2: eth0    inet $stub_address/24 scope global eth0"
  done
}

# Advances the uptime and SECONDS, by at least one second.
sleep() {
  local stub_uptime stub_seconds=${1%.*}
  log_call sleep "$@"
  stub_seconds=$((stub_seconds > 1 ? stub_seconds : 1))
  read -r stub_uptime _ <"$HERD_ROOT/proc/uptime"
  echo "$((${stub_uptime%.*} + stub_seconds)).00 0.00" 1<>"$HERD_ROOT/proc/uptime" # never empty for a reader
  SECONDS=$((SECONDS + stub_seconds))
}

# Never times out. It also answers the runtime's test of a TCP port.
timeout() {
  while [[ $1 == -* ]]; do
    shift
  done
  if [[ $* == *'/dev/tcp/'* ]]; then
    is_in_fake_list reachable "${*: -2:1}:${*: -1}"
  else
    "${@:2}"
  fi
}

# fake_iptables PROGRAM ARG...: -S lists what PROGRAM-restore has received for the table. Everything else succeeds.
fake_iptables() {
  local stub_file=$FAKE/$1
  log_call "$@"
  if [[ $* == *' -t filter '* ]]; then
    stub_file+=.filter
  fi
  if [[ $* == *' -S'* ]]; then
    [[ -e $stub_file ]] && echo "$(<"$stub_file")"
  fi
}

# fake_iptables_restore PROGRAM
fake_iptables_restore() {
  local stub_rules
  log_call "$1-restore"
  IFS= read -r -d '' stub_rules || true
  if [[ $stub_rules == '*filter'* ]]; then
    printf %s "${stub_rules/-I INPUT/-A INPUT}" >"$FAKE/$1.filter"
  else
    printf %s "$stub_rules" >"$FAKE/$1"
  fi
}

iptables() { fake_iptables iptables "$@"; }
ip6tables() { fake_iptables ip6tables "$@"; }
iptables-restore() { fake_iptables_restore iptables; }
ip6tables-restore() { fake_iptables_restore ip6tables; }

# shellcheck source=/dev/null # the stubs of one test
source "$FAKE/stubs"

# shellcheck source=tests/runtime/tracing.bash
source "${BASH_SOURCE[0]%/*}/tracing.bash"
