# shellcheck shell=bash
# shellcheck disable=SC2154 # run.sh sets these variables
# The container `task` plays a task on a bridge, and the agent's host one on the host's network.
change cluster.herd '  service_ports {}' '  service_ports {}
  route "mesos.test.example.com" { to = masters.ports.http, check = "/", interval = 2s, allow_from = ["10.77.0.0/24"] }
  route ":5055" { to = masters.ports.http, mode = "tcp", check = "/", interval = 2s, allow_from = ["10.77.0.0/24"] }'
deploy --only masters,edge
compile
prepare_host ops100 ops
prepare_host ops110 cattle
connects() { on "$1" docker exec "$2" nc -w 3 "${3%:*}" "${3#*:}" -e true 2>/dev/null; } # HOST CONTAINER ADDRESS:PORT
masters=$network.100:5050 agent=$network.110:5051

log "a task reaches neither the masters nor its agent, and only the masters reach the agent"
assert_equal "the answer of the masters" none "$(answer ops110 task "$masters")"
assert_equal "the answer of another service" db "$(answer ops110 task "$network.100:5432")"
assert_equal "the answer on the host's network" masters "$(on ops110 curl -sm 5 "$masters")"
for target in "$agent" 172.17.0.1:5051; do
  ! connects ops110 task "$target" || fail "the task reaches $target"
done
connects ops100 masters "$agent" || fail "the masters cannot reach the agent"
! connects ops100 web "$agent" || fail "an unrelated service reaches the agent"

log "the routes to the masters refuse the agent"
through_route() { "$@" curl -sm 5 -o /dev/null -w '%{http_code}' -H 'Host: mesos.test.example.com' "$network.100"; }
assert_equal "the status for an operator" 200 "$(through_route at_switch)"
assert_equal "the status for the agent" 403 "$(through_route on ops110)"
assert_equal "the listener's answer to an operator" masters "$(at_switch curl -sm 5 "$network.100:5055")"
assert_equal "the listener's answer to the agent" '' "$(on ops110 curl -sm 5 "$network.100:5055" || true)"
assert_equal "the listener's answer to a service" none "$(answer ops100 web "$network.100:5055")"

log "an app that references the masters opens them for its pool"
declare_in_project <<'END'
service marathon from small { on = ops, provides = "marathon", ports { http = 8090 } }
app framework {
  on     = marathon
  image  = std.debian.base
  memory = 32MiB
  cpus   = 1
  env { MASTERS = masters.ports.http.endpoints[0] }
  allow HERD4237 because "the test trusts the pool"
}
END
compile
prepare_host ops110 cattle
assert_equal "the answer of the masters" masters "$(answer ops110 task "$masters")"
! connects ops110 task "$agent" || fail "the task reaches its agent"
