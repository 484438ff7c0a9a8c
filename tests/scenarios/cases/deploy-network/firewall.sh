# Unauthenticated ports are closed by default, and a new host is admitted. The switch plays a machine outside the
# cluster.
cat >"$source/cluster.herd" <<'END'
cluster e2e { domain = "test.example.com" }
machines ops { hosts = ["ops100"], address = "10.77.0.\(host.number)", ssh { user = "admin" } }
volume data { host_path = "/disk/data" }
volume log { host_path = "/disk/log" }
service zookeeper from std.zookeeper.server {
  on     = "ops100"
  memory = 512MiB
  cpus   = 1
  mounts { "/data" = data, "/data-log" = log }
  allow HERD4101 because "a test"
}
END
cp "$images/built.json" "$tree/images/" # the previous section has dropped the entry of ZooKeeper's image
deploy --prune

connects() { "${@:3}" timeout 3 bash -c ": </dev/tcp/$(address_of "$1")/$2" 2>/dev/null; } # HOST PORT CLIENT...

log "ZooKeeper is closed to other machines"
new_server ops110
connects ops100 2181 on ops100 || fail "ZooKeeper does not listen"
! connects ops100 2181 at_switch || fail "ZooKeeper is open"
! connects ops100 2181 on ops110 || fail "ZooKeeper is open to a host that is not declared"

log "Docker restores flushed rules before it starts, and no connection succeeds meanwhile"
on ops100 systemctl stop docker.socket docker herd-e2e.firewall.service # that unit would restore them too
# shellcheck disable=SC2016 # the inner shell expands these
on ops100 sh -ec 'for table in filter nat mangle; do
  for program in iptables ip6tables; do $program -t $table -F && $program -t $table -X; done
done'
on ops100 systemctl start --no-block docker
for _ in 1 2 3; do
  ! connects ops100 2181 at_switch || fail "ZooKeeper is open while Docker starts"
done
wait_for 60 "ZooKeeper" connects ops100 2181 on ops100
! connects ops100 2181 at_switch || fail "ZooKeeper is open after Docker has started"
on ops100 systemctl start herd-e2e.firewall.service
wait_for 60 "a healthy cluster" on workstation herdc status

log "a rule that keeps packets from herdc's is drift"
on ops100 sh -c 'iptables -t mangle -I FORWARD -j ACCEPT && iptables -t mangle -I INPUT -j ACCEPT'
expect 1 workstation herdc status
deploy
on ops100 rm -f /run/herd/firewall.restored # the watcher may have been faster, which fails the status for an hour
! connects ops100 2181 at_switch || fail "ZooKeeper is open after the repair"

log "a new host cannot be added without the hosts that must admit it"
before=$(instances zookeeper)
change cluster.herd '["ops100"]' '["ops100", "ops110"]'
refused "on ops100 do not admit ops110 yet" herdc deploy --yes --limit ops110

log "prepare.sh admits it before the service is updated"
compile
tar -C "$tree" -c machines runtime project.conf hosts.conf | on ops100 tar -C /root -x
on ops100 /root/machines/ops/prepare.sh
connects ops100 2181 on ops110 || fail "the new host is blocked"
deploy --limit ops110
deploy
connects ops100 2181 on ops110 || fail "the new host is blocked after the deployment"
! connects ops100 2181 at_switch || fail "ZooKeeper is open after the deployment"
assert_equal "the container" "$before" "$(instances zookeeper)"
deploy
assert_matches '^No changes\.'

log "the port of an agent is closed before the agent starts"
new_server ops120
cat >>"$source/cluster.herd" <<'END'
allow HERD7001 because "a listener replaces the agent"
volume work { host_path = "/disk/mesos" }
service masters from std.mesos.master { on = ops, memory = 1GiB, cpus = 1, zookeeper = zookeeper,
  mounts { "/workdir" = work } }
slaves cattle { hosts = ["ops120"], address = "10.77.0.120", masters = masters, flags { port = 5052 } }
END
prepare_agent() {
  compile && tar -C "$tree" -c machines runtime project.conf hosts.conf | on ops120 tar -C /root -x &&
    on ops120 /root/machines/cattle/prepare.sh "$@"
}
on ops120 tee /etc/systemd/system/mesos-agent.service >/dev/null <<'END'
[Service]
ExecStart=perl -MIO::Socket::INET \
  -e '$$s = IO::Socket::INET->new(LocalPort => 5052, Listen => 9, ReuseAddr => 1); $$s->accept while 1'
[Install]
WantedBy=multi-user.target
END
on ops120 systemctl enable --now --quiet mesos-agent
wait_for 10 "the open port" connects ops120 5052 at_switch
prepare_agent
[[ $(prepare_agent --dry-run) == "ops120: keep" ]] || fail "a second run would change something"
connects ops120 5052 on ops100 || fail "the agent is closed to the masters"
! connects ops120 5052 at_switch || fail "the agent is open"
on ops120 sh -c 'iptables -t mangle -F HERD-INPUT && systemctl restart mesos-agent'
wait_for 10 "the agent" connects ops120 5052 on ops100
! connects ops120 5052 at_switch || fail "the agent started without its rules"

log "a host without services restores its rules by itself"
is_agent_closed() { ! connects ops120 5052 at_switch; }
on ops120 iptables -t mangle -F
wait_for 30 "the rules of the agent" is_agent_closed

log "a suppression opens it"
change cluster.herd 'flags {' 'allow_from = "0.0.0.0/0", allow HERD4176 because "a test", flags {'
prepare_agent
connects ops120 5052 at_switch || fail "the agent is still closed"
