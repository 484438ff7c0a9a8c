# The ensemble grows from three members to five and shrinks back, while writes continue. After each step, dockerd and
# ZooKeeper are killed on the leader's host, and an operator restarts the member from the previous checkout.

keep_checkouts() {
  for host in "${machines[@]}"; do on "$host" sh -c 'rm -rf /srv/before && cp -r /srv/herd /srv/before'; done
}

# The host that crashed most recently.
crashed=''

crash_leader() { # the old script may exit with status 3: it lacks the new members, or has to wait
  local host
  host=$(leader) crashed=$host
  kill_dockerd "$host"
  # shellcheck disable=SC2016 # expanded by the shell on the host
  on "$host" sh -c 'kill -KILL $(grep -lsx java /proc/[0-9]*/comm | cut -d / -f 3)'
  start_docker "$host"
  run "$host" sh -c 'cd /srv/before 2>/dev/null; core/zookeeper.sh --wait 20'
  [[ $code == [03] ]] || fail "the previous script exited with status $code on $host"
}

numbers() { for host in "${machines[@]}"; do on "$host" cat /disk/ssd/data/zookeeper/myid; done | paste -s -d ' '; }

start_cluster
start_writer
keep_checkouts
five_machines
addresses | tail -n 2 >>"$WORK/monitor/addresses" # for the writer
everywhere machines/ops/prepare.sh
expect 0 ops130 core/zookeeper.sh
expect 0 ops140 core/zookeeper.sh
crash_leader
converge core/zookeeper.sh
crash_leader
[[ $crashed == ops110 ]] && other=ops100 || other=ops110
expect 0 "$other" core/zookeeper-members.sh # a container from the old script cannot resolve the new members
crash_leader
converge core/zookeeper.sh
assert_equal "the server IDs of five members" "1 2 3 4 5" "$(numbers)"

keep_checkouts
edit "  on     = ops" '  on     = ["ops100", "ops110", "ops120"]'
expect 3 ops140 core/zookeeper.sh --leave
expect 0 ops100 core/zookeeper-members.sh
crash_leader
expect 0 ops130 core/zookeeper.sh --leave
expect 0 ops140 core/zookeeper.sh --leave
crash_leader
converge core/zookeeper.sh
machines=(ops100 ops110 ops120)
assert_equal "the server IDs of three members" "1 2 3" "$(numbers)"
assert_no_data_loss --min-members 2
