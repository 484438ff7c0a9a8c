# The project of `herdc init` on servers like those that providers rent out; see tests/harness/rigs/rented.sh.
# It checks held locks of apt and dpkg, an update, a reboot, and a missing firewall rule between two hosts.
# shellcheck source=tests/harness/rigs/rented.sh
source "$harness/rigs/rented.sh"
machines=()
start_machines
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1" # as a name server
use_rented_servers
machines=(ops100 ops110) # on a single host, the app would not publish its port
for host in "${machines[@]}"; do new_rented_server "$host"; done
init_starter
shorten_route_intervals
echo "$rented_password" >"$home/sudo-password"
sudo=(--sudo-password-file /root/sudo-password)

visit() { at_switch curl --silent --show-error --fail --max-time 10 "http://$(address_of "$1")/"; }

# connects_from_web PORT: tests whether the app on ops100 reaches a port at the address of its own host.
connects_from_web() { on ops100 docker exec web timeout 3 bash -c ": </dev/tcp/$(address_of ops100)/$1"; }

assert_in_sync() {
  expect 0 workstation herdc status "${sudo[@]}"
  deploy "${sudo[@]}"
  assert_matches '^No changes\.'
}

sections starter reboot blocked-port
