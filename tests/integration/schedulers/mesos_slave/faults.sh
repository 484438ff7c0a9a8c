# $WORK, $STATE, $fakes and the helpers come from machine.sh. A quoted $ is literal.
# shellcheck shell=bash disable=SC2154,SC2016
# Failure cases for provision.sh. Each function without arguments is a step that machine.sh can run.

# stub TOOL [BASH]: replaces a tool with this script. Without BASH, restores the default fake.
stub() {
  rm -f "/tmp/bin/$1"
  if (($# == 1)); then
    ln -s "$fakes/system_tools.sh" "/tmp/bin/$1"
  else
    printf '#!/usr/bin/env bash\n%s\n' "$2" >"/tmp/bin/$1"
    chmod +x "/tmp/bin/$1"
  fi
}

assert_held() { [[ $(cat "$STATE/held") == mesos ]] || fail "$step: the package is not held"; }

# Sets up a host that has Mesos but no flags, for a pool without `package`.
bare_machine() {
  new_machine
  stub mesos-init-wrapper ''
  mkdir -p /etc/mesos
}

first_run() {
  bare_machine
  provision 0 bare
  provision 0 bare
  assert_output 'cow1: keep'
  rm -rf /etc/herd
  provision 0 bare

  # The caller's umask, CDPATH and number formats do not matter.
  new_machine
  stub sleep ''
  rm -rf /etc/apt/keyrings
  (umask 077 && provision 0 first --monitor 08 --spread 09)
  local path
  for path in /etc/apt/keyrings "/disk/ssd/mesos slave" /etc/herd /etc/default/mesos-slave; do
    [[ $(stat -c %A "$path") == *r-? ]] || [[ $(stat -c %A "$path") == *r-- ]] || fail "$path: $(stat -c %A "$path")"
  done
  output=$(cd "$WORK/first/generated/farm/slaves" && CDPATH=$PWD bash cattle/provision.sh --dry-run 2>&1) ||
    fail "with CDPATH: $output"
  assert_output 'cow1: keep'
}

packages() {
  # If apt-get fails or does nothing, the hold is restored and nothing else changes.
  provisioned_host first
  local before failing
  sed -i 's/^Pin: .*/Pin: version 1.11.0-2.0.2/' /etc/apt/preferences.d/herd-mesos-slave
  before=$(state)
  for failing in 'kill -TERM $PPID; sleep 1' 'exit 100' 'case $1 in install) exit 100 ;; esac' ''; do
    stub apt-get "$failing"
    provision "$([[ $failing == kill* ]] && printf 143 || printf 1)" newer
    assert_held
    [[ $(state) == "$before" ]] || fail "something was changed: $(diff <(echo "$before") <(state))"
  done
  assert_output 'mesos 1.11.0-2.0.2 is not installed'
  assert_output 'apt-get install mesos=1.11.0-2.0.2'
  stub apt-get
  stub apt-mark "$(apt_mark_stub 'exit 0')"
  provision 1 newer
  assert_output 'apt-mark unhold mesos'
  stub apt-mark
  provision 0 newer

  for failing in 'exit 0' 'exit 100'; do
    : >"$STATE/held"
    stub apt-mark "$(apt_mark_stub "$failing")"
    provision 1 newer
    assert_output 'failed to hold mesos'
  done
  stub apt-mark
  provision 0 newer
  assert_held

  # Any other failure is reported with the step that failed.
  new_machine
  rm /tmp/bin/systemctl
  PATH=$(without systemctl) provision 2 first
  assert_output 'systemctl is not installed'
  new_machine
  stub dpkg-query 'exit 9'
  stub systemctl 'case $1 in daemon-reload) exit 5 ;; esac'
  provision 1 first
  assert_output 'step failed: add: disable the service zookeeper'
}

# Prints a stub for apt-mark that implements `showhold` and runs the given code for other commands.
apt_mark_stub() { printf 'case $1 in showhold) cat "$STATE/held" ;; *) %s ;; esac\n' "$1"; }

# Prints a PATH that has all programs except one.
without() {
  mkdir -p /tmp/without
  ln -sf /usr/sbin/* /usr/bin/* /tmp/bin/* /tmp/without/
  rm -f "/tmp/without/$1"
  printf '/tmp/without\n'
}

# --status reports any pending change as out of date.
statuses() {
  provisioned_host first
  provision 0 first --status
  provision 3 newer --status
  : >"$STATE/held"
  provision 3 first --status
  provision 0 first
  rm -rf "/disk/ssd/mesos slave"
  provision 3 first --status
  [[ $(cat /tmp/out) == 'cow1: mesos-slave is running, but out of date (see --dry-run)' ]] ||
    fail "$step: $(cat /tmp/out)"
  rm -f "$STATE/active/mesos-slave"
  provision 1 first --status
}

# The power fails during --spread, with new flags installed. The flags of the next run then crash the agent.
power_failure() {
  provisioned_host first
  agent_flags >/tmp/good
  printf -- '--gc_disk_headroom=0.2\n' >"$STATE/dies"
  local untried
  for untried in broken fewer; do                         # flags that never ran must not be used for a rollback
    stub sleep 'kill -KILL $PPID; exec /usr/bin/sleep 60' # outlives the script, and must not hold its lock
    provision 137 "$untried" --spread 600
    rm /tmp/bin/sleep
    provision 1 broken
    assert_output 'rolled back to the previous flags'
    agent_flags | diff /tmp/good - || fail "$step: not rolled back after $untried"
    [[ -e $STATE/active/mesos-slave ]] || fail "$step: the agent is not running"
  done

  # The agent keeps running during the --spread delay.
  provisioned_host first
  local checkpoint="/disk/ssd/mesos slave/meta/slaves/latest"
  mkdir -p "$checkpoint.real"
  ln -sfn latest.real "$checkpoint"
  stub sleep 'echo wait >>"$STATE/calls"'
  provision 0 other --drained --spread 600
  calls "wait
stop mesos-slave
systemctl enable mesos-slave
start mesos-slave"
  rm /tmp/bin/sleep

  # A write fails after the agent was stopped. The agent is restarted with the previous flags.
  provisioned_host first
  mkdir -p "$checkpoint.real"
  ln -sfn latest.real "$checkpoint"
  agent_flags >/tmp/good
  stub sync 'exit 1'
  provision 1 other --drained
  assert_output 'step failed: writing the flags'
  agent_flags | diff /tmp/good - || fail "$step: the flags changed after a failed write"
  [[ -e $STATE/active/mesos-slave ]] || fail "$step: the agent was left stopped"
  rm /tmp/bin/sync
  provision 0 other --drained
}

# Variables in /etc/default that conflict with flags are reported before anything changes.
defaults() {
  local text before
  for text in 'IP=10.0.0.9' 'export FOO=1 IP=10.0.0.9' 'FOO=1; IP=10.0.0.9' 'declare -x IP=10.0.0.9' \
    'MASTER=zk://other:2181/mesos' 'MASTER=""' 'MASTER=$(cat /etc/mesos/zk.old)' "MASTER='\`cat /etc/mesos/zk\`'"; do
    new_machine
    printf 'MASTER=`cat /etc/mesos/zk`\n\n%s\n' "$text" >/etc/default/mesos-slave
    before=$(state)
    provision 3 first
    assert_output ' /etc/default/mesos-slave, line 3'
    calls ''
    [[ $(state) == "$before" ]] || fail "$text: something was changed: $(diff <(echo "$before") <(state))"
    provision 0 first --dry-run
    assert_output 'manual step'
  done
  for text in 'MASTER="`cat /etc/mesos/zk`"' 'MASTER="$(cat /etc/mesos/zk)"' 'export MASTER=$(</etc/mesos/zk)'; do
    bare_machine
    printf 'IP=\n# IP=10.0.0.9\nLOGS=/x # IP=10.0.0.9\nMASTER=zk://old/mesos\n%s\n' "$text" >/etc/default/mesos-slave
    provision 0 bare
    assert_flag '--master=zk://ops1:2181,ops2:2181,ops3:2181/mesos'
  done
}

# Hosts with an existing, unmanaged configuration.
unmanaged() {
  # /etc/mesos-slave is a symlink to unmanaged flags. A rollback restores them.
  bare_machine
  rm -rf /srv/slave && mkdir /srv/slave
  printf '/var/lib/mesos\n' >/srv/slave/work_dir
  ln -s /srv/slave /etc/mesos-slave
  printf 'zk://old:2181/mesos\n' >/etc/mesos/zk
  printf -- '--gc_disk_headroom=0.15\n' >"$STATE/dies"
  provision 1 bare
  assert_output 'rolled back to the previous flags'
  assert_flag '--work_dir=/var/lib/mesos'
  assert_flag '--master=zk://old:2181/mesos'
  assert_no_flag '--gc_delay'
  [[ -e /srv/slave/work_dir && -e $STATE/active/mesos-slave ]] || fail "$step: the previous state was not restored"

  bare_machine
  printf -- '--gc_disk_headroom=0.15\n' >"$STATE/dies"
  provision 1 bare
  assert_output 'no previous flags to roll back to'
  : >"$STATE/dies"
  provision 0 bare

  # Nothing is switched unless everything can be.
  bare_machine
  mkdir -p /etc/mesos/zk
  local before
  before=$(state)
  provision 3 bare
  assert_output 'move the directory /etc/mesos/zk away'
  calls ''
  [[ $(state) == "$before" && ! -e /etc/herd ]] || fail "$step: something was changed"
  rmdir /etc/mesos/zk
  provision 0 bare

  # An old version cannot be deleted. The agent still runs.
  bare_machine
  mkdir -p /etc/mesos-slave/attributes
  mount -t tmpfs tmpfs /etc/mesos-slave/attributes
  provision 3 bare
  assert_output 'remove /etc/herd/mesos-slave/original'
  assert_flag '--gc_delay=1weeks'
  [[ -e $STATE/active/mesos-slave ]] || fail "$step: the agent is not running"
  provision 3 bare
  calls ''
  umount /etc/herd/mesos-slave/original/attributes
  provision 0 bare
  [[ ! -e /etc/herd/mesos-slave/original ]] || fail "$step: the old version was not deleted"

  # A file name with a newline is also a flag.
  printf 'x\n' >$'/etc/mesos-slave/ip\nport'
  provision 0 bare
  [[ ! -e $'/etc/mesos-slave/ip\nport' ]] || fail "$step: a file with a line feed in its name is still there"
}

# The record of the running flags is corrupt.
corrupt_state() {
  local running=/etc/herd/mesos-slave/running text
  for text in '\n' '=x\n' 'rubbish\n' '$(id)=x\n' ''; do
    provisioned_host first
    provision 0 first
    cp "$running" /tmp/running
    { printf '%b' "$text" && if [[ -n $text ]]; then cat /tmp/running; fi; } >"$running"
    provision 3 first --status
    provision 0 first
    assert_output "$running is corrupt"
    calls "systemctl enable mesos-slave
start mesos-slave"
    cmp "$running" /tmp/running
  done
  rm "$running"
  mkdir "$running"
  provision 2 first
  assert_output "$running is a directory, but must be a file; remove it"
  rmdir "$running"
  provision 0 first
}
