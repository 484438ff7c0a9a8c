#!/usr/bin/env bash
# Runs on a virtual host, and tests the generated provision.sh with fake system tools. Usage: machine.sh STEP WORK
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
step=$1 WORK=$2
export STATE=/tmp/state
# shellcheck source=tests/integration/schedulers/mesos_slave/faults.sh
source "$integration/schedulers/mesos_slave/faults.sh"
# shellcheck source=tests/integration/schedulers/mesos_slave/clusterd.sh
source "$integration/schedulers/mesos_slave/clusterd.sh"
# shellcheck source=tests/integration/schedulers/mesos_slave/reports.sh
source "$integration/schedulers/mesos_slave/reports.sh"
program=mesos-slave
# The result must not depend on the real host's version of cgroups.
awk '$3 == "cgroup2" { print $2 }' /proc/mounts | while read -r path; do umount --lazy "$path" 2>/dev/null || true; done
mount -t tmpfs tmpfs /sys/fs/cgroup

# Resets the host to a fresh installation.
new_machine() {
  rm -rf "$STATE" /etc/mesos* /etc/herd /etc/default/mesos* /etc/apt/*/herd-* \
    /etc/systemd/system/mesos-agent.service.d "/disk/ssd/mesos slave" /run/systemd
  rm -f /etc/systemd/system/{zookeeper,mesos-master}.service
  mkdir -p "$STATE" /tmp/bin /run/systemd/system
  local tool
  for tool in systemctl apt-get apt-mark dpkg-query curl; do ln -sf "$fakes/system_tools.sh" "/tmp/bin/$tool"; done
  PATH=/tmp/bin:/usr/sbin:/usr/bin:/sbin:/bin
  set_release bookworm
}

set_release() { printf '%s\n' "ID=${2:-debian}" "VERSION_CODENAME=$1" >/etc/os-release; } # CODENAME [ID]

# provision STATUS VARIANT OPTION…
provision() {
  local expected=$1 script=$WORK/$2/generated/farm/slaves/cattle/provision.sh code=0
  shift 2
  : >"$STATE/calls"
  "$script" --monitor 0 "$@" >/tmp/out 2>&1 || code=$?
  output=$(</tmp/out)
  [[ $code == "$expected" ]] || fail "$step: $script $*: exit status $code, expected $expected: $output"
}

# Prints the arguments that the init wrapper would pass to the agent now.
agent_flags() { "$fakes/mesos_init_wrapper.sh" '' "$program" | tr '\0' '\n'; }
calls() { # asserts the mutating calls, in order
  [[ $(cat "$STATE/calls") == "$1" ]] || fail "$step: calls: $(cat "$STATE/calls"), expected: $1"
}
assert_flag() { grep -qxF -e "$1" <<<"$(agent_flags)" || fail "$step: no $1 in: $(agent_flags)"; }
assert_no_flag() { ! grep -qE -e "^$1" <<<"$(agent_flags)" || fail "$step: unexpected $1: $(agent_flags)"; }
state() {
  find /etc -type f -print0 | sort -z | xargs -0 sha256sum
  find /etc -type l -printf '%p %l\n' | sort
}

lifecycle() {
  new_machine
  # A manual configuration with an editor backup, which the wrapper treats as a flag, and a directory of attributes.
  mkdir -p /etc/mesos-slave/attributes
  printf 'old\n' >/etc/mesos-slave/ip~
  printf 'r0\n' >/etc/mesos-slave/attributes/rack
  printf '/var/lib/mesos\n' >/etc/mesos-slave/work_dir

  local before
  before=$(state)
  provision 0 first --dry-run
  [[ $(state) == "$before" && ! -s $STATE/calls ]] || fail "--dry-run changed something"
  assert_output 'remove: --ip~'
  assert_output 'restart: mesos-slave'
  provision 1 first --status

  provision 0 first
  calls "systemctl daemon-reload
systemctl daemon-reload
update
install mesos=1.11.0-2.0.1
hold mesos
systemctl enable mesos-slave
start mesos-slave"
  cp "$STATE/agent" "$WORK/args.cow1"
  assert_no_flag '--ip~'
  [[ -d "/disk/ssd/mesos slave" ]] || fail "no work_dir"
  [[ $(readlink /etc/systemd/system/zookeeper.service) == /dev/null ]] || fail "zookeeper is not disabled"
  grep -qx 'Pin: version 1.11.0-2.0.1' /etc/apt/preferences.d/herd-mesos-slave || fail "not pinned"
  grep -qx \
    'deb \[signed-by=/etc/apt/keyrings/herd-mesos-slave.asc\] https://repos.example.com/debian bookworm main extra' \
    /etc/apt/sources.list.d/herd-mesos-slave.list || fail "no source"
  cmp /etc/apt/keyrings/herd-mesos-slave.asc "$WORK/first/mesos.asc"
  [[ $(cat /etc/herd/mesos-slave/previous/mesos-slave/attributes/rack) == r0 ]] ||
    fail "the original configuration was not kept"

  before=$(state)
  provision 0 first
  calls ''
  [[ $(state) == "$before" ]] || fail "a second run changed something: $(diff <(echo "$before") <(state))"
  assert_output 'cow1: keep'
  provision 0 first --status

  # One flag is removed from the source, and a stray file is added manually.
  printf 'x\n' >/etc/mesos-slave/ip.bak
  provision 0 fewer
  calls "systemctl enable mesos-slave
start mesos-slave"
  assert_no_flag '--gc_delay'
  assert_no_flag '--ip.bak'
  assert_flag '--strict'
  provision 0 first
  assert_flag '--gc_delay=1weeks'

  # An attribute changes only once the agent is drained.
  local checkpoint="/disk/ssd/mesos slave/meta/slaves/latest" executor
  mkdir -p "$checkpoint.real"
  ln -s latest.real "$checkpoint"
  # The framework of this executor does not use checkpointing.
  MESOS_DIRECTORY="/disk/ssd/mesos slave/slaves/S0/frameworks/f/executors/e/runs/c" sleep 600 &
  executor=$!
  before=$(state)
  provision 3 other
  assert_output 'attributes'
  assert_output '--drained'
  calls ''
  [[ $(state) == "$before" ]] || fail "an agent with tasks was changed"
  provision 3 other --drained
  assert_output '1 executors to finish'
  calls ''
  kill "$executor" && { wait "$executor" || true; }
  provision 3 other
  calls ''
  provision 0 other --drained
  calls "stop mesos-slave
systemctl enable mesos-slave
start mesos-slave"
  [[ ! -e $checkpoint ]] || fail "the checkpoint was not deleted"
  grep -q '^--attributes=.*level:11' <<<"$(agent_flags)" || fail "attributes: $(agent_flags)"
  provision 0 other
  calls ''

  # The package version changes.
  provisioned_host first
  provision 0 newer
  calls "unhold mesos
update
install mesos=1.11.0-2.0.2
hold mesos
systemctl enable mesos-slave
start mesos-slave"
  assert_no_flag '--work_dir.dpkg-dist'

  # An agent that does not stay up is rolled back.
  provisioned_host first
  agent_flags >/tmp/good
  printf -- '--gc_disk_headroom=0.2\n' >"$STATE/dies"
  provision 1 broken
  agent_flags | diff /tmp/good - || fail "not rolled back"
  [[ -e $STATE/active/mesos-slave ]] || fail "the agent is not running"

  # A variable duplicates a flag.
  provisioned_host first
  printf 'IP=10.0.0.9\n' >>/etc/default/mesos-slave
  provision 3 fewer
  assert_output 'remove IP= from /etc/default/mesos-slave'
  calls ''

  # An agent runs under the other service name.
  new_machine
  mkdir -p "$STATE/active"
  touch "$STATE/active/mesos-agent"
  provision 3 first
  assert_output 'manual step: stop and disable mesos-agent'
  calls ''

  # The other hosts of the pool.
  local other
  for other in cow2 cow3; do
    new_machine
    HERD_HOST=$other provision 0 first
    cp "$STATE/agent" "$WORK/args.$other"
  done
  HERD_HOST=elsewhere provision 2 first

  # Source addresses that a master cannot reach.
  ip route add 10.66.0.2/32 dev lo src 127.0.0.1
  provision 2 first
  assert_output 'loopback'
  ip route del 10.66.0.2/32 dev lo
  ip route add unreachable 10.66.0.3/32
  provision 2 first
  assert_output 'no route'
}

# An agent counts as working only if the leading master lists it.
registration() {
  provisioned_host first
  agent_flags >/tmp/good
  printf -- '--gc_disk_headroom=0.2\n' >"$STATE/rejected"
  provision 1 broken --wait 1
  assert_output 'the leading master does not list mesos-slave as active'
  agent_flags | diff /tmp/good - || fail "$step: not rolled back"
  printf -- '--strict\n' >"$STATE/rejected"
  provision 1 first --status
  provision 1 first --wait 1
  provision 0 first --status --wait 0

  # Missing masters fail the run, but are no reason to roll back.
  provisioned_host first
  touch "$STATE/leaderless"
  provision 1 fewer --wait 1
  assert_output 'no leading master responds at 10.66.0.1:5050'
  assert_no_flag --gc_delay
  rm "$STATE/leaderless"
  provision 0 fewer
  calls ''

  # The agent registers under its declared name, whatever DNS and the domain say.
  provisioned_host nameless
  assert_flag --hostname=cow1
}

provisioned_host() {
  new_machine
  provision 0 "$1"
}

# Prints the flags, except those from /etc/default and from files that dpkg leaves during the installation.
comparable() { agent_flags 2>/dev/null | grep -Ev '^--(log_dir|master|work_dir.dpkg-dist)=' || true; }

# Kills the script after each mutating command, and runs it again.
interrupted() {
  local count=0 tool views=/tmp/views left
  local step=${CI:+3} # to save time, CI tests only every third command
  step=${step:-1}
  mkdir -p /tmp/killing
  for tool in mv perl ln mkdir rm cp chmod sync; do
    cat >"/tmp/killing/$tool" <<END
#!/bin/bash
/usr/bin/$tool "\$@"
left=\$((\$(cat /tmp/left) - 1))
echo \$left >/tmp/left
if ((left == 0)); then kill -KILL -\$(ps -o pgid= \$PPID | tr -d ' '); fi
END
  done
  chmod +x /tmp/killing/*
  for tool in first fewer; do
    for ((left = 1; ; left += step)); do
      new_machine
      mkdir -p /etc/mesos-slave /etc/mesos
      printf '/var/lib/mesos\n' >/etc/mesos-slave/work_dir
      printf 'zk://localhost:2181/mesos\n' >/etc/mesos/zk
      # The second pass starts from a provisioned host.
      if [[ $tool == fewer ]]; then provision 0 first; fi
      comparable >/tmp/before
      echo "$left" >/tmp/left
      PATH=/tmp/killing:$PATH setsid -w "$WORK/$tool/generated/farm/slaves/cattle/provision.sh" \
        --monitor 0 >/tmp/out 2>&1 || true
      if (($(cat /tmp/left) > 0)); then break; fi
      count=$((count + 1))
      comparable >"$views.now"
      # The flags must be entirely old or entirely new. They may be missing only while an unmanaged directory is
      # replaced.
      if ! diff -q /tmp/before "$views.now" >/dev/null; then
        [[ ! -e $views.$tool ]] || diff "$views.$tool" "$views.now" >/dev/null ||
          { [[ $tool == first && ! -s $views.now && ! -e /etc/mesos-slave ]]; } ||
          fail "killed after $left commands: partial configuration: $(cat "$views.now")"
        if [[ -s $views.now ]]; then cp "$views.now" "$views.$tool"; fi
      fi
      provision 0 "$tool"
      [[ $(tr '\0' '\n' <"$STATE/agent") == "$(agent_flags)" ]] ||
        fail "killed after $left commands: the agent runs with other flags"
      [[ -z $(find /etc/mesos-slave/ -name '*herd-new*') ]] ||
        fail "killed after $left commands: a temporary name in /etc/mesos-slave"
      if [[ $tool == fewer ]]; then assert_no_flag '--gc_delay'; fi
      assert_flag '--ip=10.66.0.11'
      provision 0 "$tool"
      calls ''
    done
  done
  log "killed $count times"
  ((count * step > 40)) || fail "killed only $count times"
}

"$step"
log "$step"
