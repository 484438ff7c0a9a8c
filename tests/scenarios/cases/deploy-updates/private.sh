# A proxy routes to a private port on its own host, and a restricted port stays closed across a restart of Docker and a
# reboot. The switch plays a machine outside the cluster.
cat >>"$source/cluster.herd" <<'END'

service store {
  image  = web-image
  on     = ops
  memory = 64MiB
  cpus   = 1
  ready  = 1s
  ports { http = { listen = 8080, host_port = 9090, allow_from = "cluster" } }
}
END
deploy

published=$(on ops100 docker port web 8080 | sed 's/.*://')
from_outside() { at_switch curl --silent --max-time 2 "http://$(address_of "$1"):$2/"; }
from_inside() { on ops110 timeout 5 bash -c ": </dev/tcp/$1/$2"; }
shows() { [[ $(page "$1") == *"$2"* ]]; }
assert_isolated() {
  wait_for 60 "the page on ops100" page ops100
  wait_for 60 "the restricted port from inside the cluster" from_inside ops100 9090
  ! from_outside ops100 9090 || fail "the restricted port is open"
  for port in 8080 "$published"; do ! from_inside ops100 "$port" 2>/dev/null || fail "the private port is open"; done
}

log "a routed port becomes private"
from_inside ops100 "$published" || fail "the published port is closed"
proxies=$(instances edge)
sed -i '/^service web/,/^}/s/ports {.*/ports { http = { listen = 8080, publish = false } }/' "$source/cluster.herd"
deploy
assert_isolated

log "the proxies follow a replacement"
set_version v2
deploy
for host in "${machines[@]}"; do wait_for 10 "the new version on $host" shows "$host" v2; done
assert_equal "the proxies" "$proxies" "$(instances edge)"

log "Docker restarts after the rules were flushed"
on ops100 systemctl stop herd-e2e.firewall.service # it would restore them too; the reboot starts it again
on ops100 iptables -t mangle -F
from_outside ops100 9090 >/dev/null || fail "the port is closed without the rules"
on ops100 systemctl restart docker
assert_isolated

log "the host reboots, and only Docker's unit can restore the rules"
on ops100 systemctl disable --quiet herd-e2e-ops.service
reboot_server ops100
assert_isolated
on ops100 systemctl enable --quiet herd-e2e-ops.service
wait_for 60 "the cluster to be in sync" on workstation herdc status

log "Docker does not start without the rules"
on ops100 sh -c 'echo "4 invalid" >/etc/herd/firewall/broken.rules'
! on ops100 systemctl restart docker 2>/dev/null || fail "Docker started although the rules did not load"
on ops100 sh -ec 'rm /etc/herd/firewall/broken.rules; systemctl reset-failed; systemctl restart docker'
assert_isolated
