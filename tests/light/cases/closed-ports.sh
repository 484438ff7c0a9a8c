# shellcheck shell=bash
# shellcheck disable=SC2154 # run.sh sets these variables
# A machine outside the cluster scans a cluster without any `allow_from`. The switch plays that machine, and listeners
# play SSH, a Mesos agent and its tasks. closed-ports/*.sh test which containers reach a server without a login.
require python3
start_light_hosts ops100 ops110 ops120
change cluster.herd 100..120 100..100
change cluster.herd 'test.example.com" }' 'test.example.com", networks { back = {} } }'
prepare_host() { # HOST GROUP [OPTION…]
  tar -C "$tree" -c machines runtime project.conf hosts.conf | on "$1" tar -C /root -x
  expect 0 "$1" "/root/machines/$2/prepare.sh" "${@:3}"
}
# answer HOST CONTAINER ADDRESS:PORT: prints the page that the container gets, or `none`.
answer() { on "$1" docker exec "$2" timeout 3 wget -qO- "http://$3/" 2>/dev/null || echo none; }

# shellcheck source=/dev/null
source "$light/cases/closed-ports/services.sh"

declare_proxy_image
declare_in_project <<'END'
service web from small { on = ops, env { VERSION = "web" }, ports { http = 8080 } }
service db from small { on = ops, env { VERSION = "db" }, ports { sql = { listen = 8080, host_port = 5432 } } }
service node from small {
  on      = ops
  network = "host"
  args    = ["httpd", "-f", "-p", "9100"]
  ports { metrics = 9100 }
  allow HERD4110 because "the test covers host networking"
}
service client from small {
  on       = ops
  networks = ["back"]
  env { DB = db.ports.sql.endpoints[0], NODE = node.ports.metrics.endpoints[0] }
}

kubernetes k8s { context = "none", namespace = "none", nodes = ["10.77.0.50"] }
app api {
  on     = k8s
  image  = std.debian.base
  memory = 32MiB
  cpus   = 1
  ports { http = { listen = 8080, service = 10000 } }
}

proxy edge {
  on    = ops
  image = proxy-image
  service_ports {}
  route "www.test.example.com" { to = web.ports.http, interval = 2s }
  allow HERD6807 because "the test has no nodes"
}
END
deploy --only web,db,node,client,edge
assert_output 'nothing uses service port 10000'

declare_in_project <<'END'
service masters from small { on = ops, provides = "mesos-master", output zk = "zk://a1:1/m",
  env { VERSION = "masters" }, ports { http = { listen = 8080, host_port = 5050 } } }
slaves cattle { hosts = ["ops110"], address = "10.77.0.110", masters = masters, flags { work_dir = "/srv/mesos" } }
END
compile
prepare_host ops100 ops
prepare_host ops110 cattle

start ssh-ops100 on ops100 busybox httpd -f -p 22
for port in 22 5051 31001; do start "listener-$port" on ops110 busybox httpd -f -p "$port"; done
image=$(on ops100 docker inspect --format '{{.Image}}' web)
on ops100 docker save "$image" | on ops110 docker load --quiet
on ops110 docker run --name task --detach --init --publish 31000:8080 --env VERSION=task "$image"
wait_for 20 "the task" from_host ops100 curl --fail "http://$(address_of ops110):31000/"

scan() { "${@:2}" "$light/cases/closed-ports/scan.py" "$(address_of "$1")"; } # HOST CLIENT…

log "the cluster reaches every port"
assert_equal "the ports of ops100" "22 80 5432 8080 9100 10000" "$(scan ops100 from_host ops110)"
assert_equal "the ports of the agent" "22 5051 31000 31001" "$(scan ops110 from_host ops100)"

log "an outside machine finds only SSH and the proxy"
assert_equal "the open ports of ops100" "22 80" "$(scan ops100 at_switch)"
assert_equal "the open ports of the agent" 22 "$(scan ops110 at_switch)"
assert_equal "the page" web "$(page ops100)"

log "the cluster includes the containers on the proxy's host, and the nodes of Kubernetes"
assert_equal "the answer on a further network" db \
  "$(on ops100 docker exec client timeout 5 wget -qO- "http://$network.100:5432/")"
for name in web client; do
  on ops100 docker exec "$name" nc -w 5 "$network.100" 10000 -e true || fail "$name cannot reach the service port"
done
at_switch ip address add "$network.50/32" dev switch
assert_equal "the answer to a node" db "$(at_switch curl -sm 5 --interface "$network.50" "$network.100:5432")"
at_switch ip address delete "$network.50/32" dev switch

log "the pool admits a load balancer to the tasks, but not to the agent, even if that offers its own port"
change cluster.herd 'flags {' 'tasks_allow_from = "10.77.0.1/32", flags { resources = "ports:[5000-5100,31000-32000]",'
compile
prepare_host ops110 cattle
assert_equal "the ports for the load balancer" "22 31000 31001" "$(scan ops110 at_switch)"
prepare_host ops110 cattle --dry-run
assert_output 'ops110: keep'

# shellcheck source=/dev/null
source "$light/cases/closed-ports/tasks.sh"
