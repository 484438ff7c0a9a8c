# shellcheck shell=bash disable=SC2034,SC2154 # the variables are shared with machine.sh
# The steps of machine.sh for agents that install ClusterD's package from its pin.

# Serves $WORK/www, where the pin of the variants points.
serve_package() {
  python3 -m http.server --bind 127.0.0.1 --directory "$WORK/www" 8000 &>/dev/null &
  wait_for 20 "the package server" curl --silent http://127.0.0.1:8000/
}

clusterd() {
  program=mesos-agent
  serve_package
  new_machine
  touch /sys/fs/cgroup/cgroup.controllers
  provision 1 unpinned
  assert_output 'herd.lock does not pin package aventer-mesos'
  set_release trixie
  provision 1 clusterd --dry-run --json
  assert_output 'is for Debian bookworm, and cannot be installed on trixie'
  provision 1 clusterd
  calls ''
  [[ ! -e /etc/herd ]] || fail "a refused agent was changed"
  set_release noble ubuntu
  provision 0 clusterd --dry-run
  set_release bookworm
  provision 1 tampered
  assert_output 'does not match its checksum'
  [[ ! -s $STATE/installed ]] || fail "a package with another checksum was installed"

  provision 0 clusterd
  calls "update
install aventer-mesos.deb
hold aventer-mesos
systemctl enable mesos-agent
start mesos-agent"
  cp "$STATE/agent" "$WORK/args.clusterd"
  assert_flag --no-systemd_enable_support
  [[ -d $(agent_flags | sed -n 's/^--network_cni_config_dir=//p') ]] || fail "the Docker executor has no CNI directory"
  # After a reboot, the unit creates the root cgroup before the agent starts.
  sed -n 's/^ExecStartPre=//p' /etc/systemd/system/mesos-agent.service.d/herd.conf | sh
  [[ $(</sys/fs/cgroup/mesos/cgroup.subtree_control) == '+cpu +memory' ]] || fail "the root cgroup has no controllers"
  set_release trixie # an upgrade of the host has kept the package
  provision 0 clusterd
  calls ''

  # A stray file is removed, and an agent that does not stay up is rolled back.
  agent_flags >/tmp/good
  printf 'x\n' >/etc/mesos-agent/.ip.swp
  provision 0 clusterd
  agent_flags | diff /tmp/good - || fail "the stray file was kept"
  printf -- '--gc_disk_headroom=0.2\n' >"$STATE/dies"
  provision 1 clusterd-broken
  tr '\0' '\n' <"$STATE/agent" | diff /tmp/good - || fail "not rolled back"

  # A symlink hides all flags from this wrapper, and a run that was killed can leave no directory at all.
  rm -r /etc/mesos-agent
  provision 0 clusterd
  agent_flags | diff /tmp/good - || fail "the directory was not restored"
  rm -r /etc/mesos-agent
  ln -s /etc/herd/mesos-agent/current/mesos-agent /etc/mesos-agent
  assert_no_flag --work_dir
  provision 0 clusterd
  agent_flags | diff /tmp/good - || fail "the symlink was not replaced"

  # Health checks need curl, and `credential` needs a SASL mechanism.
  touch "$STATE/no-sasl"
  mount --bind /dev/null /usr/bin/curl
  provision 0 clusterd
  umount /usr/bin/curl
  calls "update
install curl
install libsasl2-modules"
}

cgroup_v2() {
  new_machine
  touch /sys/fs/cgroup/cgroup.controllers
  provision 3 first
  assert_output 'systemd.unified_cgroup_hierarchy=0'
  provision 3 clusterd-systemd
  assert_output 'remove systemd_enable_support'
  calls ''
}

cgroup_v1() {
  new_machine
  provision 3 clusterd-posix
  assert_output 'add cgroups/cpu and cgroups/mem to isolation'
  mkdir /sys/fs/cgroup/unified
  mount -t cgroup2 cgroup2 /sys/fs/cgroup/unified
  provision 3 clusterd
  assert_output 'cgroup v1 and v2 are both mounted'
  calls ''
}
