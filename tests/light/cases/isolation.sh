# `isolation` on three hosts: a probe from every container to every port must equal the references in the source.
start_light_hosts ops100 ops110 ops120
declare_proxy_image
cp "$light"/cases/isolation/{serve,probe}.sh "$source/web/"
change web/Dockerfile serve.sh 'serve.sh probe.sh'
cp "$source"/web/{busybox,probe.sh} "$source/proxy/root/bin/"
ln -s busybox "$source/proxy/root/bin/nc"
ln -s busybox "$source/proxy/root/bin/true"
change cluster.herd 'cluster e2e {' 'cluster e2e { isolation = "off", networks { backend {} },'
declare_in_project <"$light/cases/isolation/cluster.herd"
start outside nsenter --net="$switch" busybox httpd -f -p "$network.1:8000" -h "$source/web"

# A cloud's metadata service, and an address of ops120 that the source does not declare.
metadata=169.254.169.254 second=$network.121
at_switch ip address add "$metadata/32" dev switch
start metadata nsenter --net="$switch" busybox httpd -f -p "$metadata:80" -h "$source/web"
on ops120 ip address add "$second/32" dev lo
add_gateway() { on "$1" ip route add default via "$network.1"; }
for host in "${machines[@]}"; do
  add_gateway "$host"
done

host_ports=("db:5432=$network.100:5432" "db:5433=$network.100:5433" "edge:80=$network.100:80"
  "web:8080=$network.110:8080" "cache:7000=$network.110:7000" "node:9100=$network.120:9100" "*:2222=$network.120:2222"
  "node:9100=$second:9100" "*:2222=$second:2222" "$metadata:80=$metadata:80")
declare -A container_ports=([db]='5432 5433 7000' [cache]='6379 7000' [web]=8080 [edge]=80)
# The destinations that each service may connect to. "NAME:*" stands for all ports of its containers.
declare -A matrix=(
  [db]='db:* db:5432 db:5433'
  [cache]='cache:* cache:6379 cache:7000 edge:80'
  [web]='web:* web:8080 db:5432'
  [worker]='db:5432 node:9100'
  [cleaner]="cache:* cache:6379 cache:7000 $metadata:80"
  [edge]='edge:* edge:80 web:8080'
)

set_isolation() { sed -i "s/isolation = \"[a-z]*\"/isolation = \"$1\"/" "$source/cluster.herd"; }

# targets_of CONTAINER ADDRESSES: prints the ports of the hosts, and those of the containers on a common network.
# ADDRESSES has a line "CONTAINER NETWORK ADDRESS" for each container of the host.
targets_of() {
  local client=$1 addresses=$2 name net ip port
  printf '%s\n' "${host_ports[@]}" "outside=$network.1:8000"
  while read -r name net ip; do
    [[ $name != "$client" && $addresses == *"/$client $net "* ]] || continue
    for port in ${container_ports[${name%.surge}]-}; do
      echo "${name%.surge}:$port=$ip:$port"
    done
  done <<<"${addresses//\//}"
}

# probe HOST…: prints "CONTAINER NAME=ADDRESS:PORT RESULT" for each pair.
probe() {
  local host addresses client
  local -a clients targets
  for host in "$@"; do
    # shellcheck disable=SC2016 # a template of Docker
    addresses=$(on "$host" sh -c 'docker inspect --format "$1" $(docker ps --quiet)' - \
      '{{range $net, $v := .NetworkSettings.Networks}}{{println $.Name $net .IPAddress}}{{end}}' | grep ' herd-')
    mapfile -t clients < <(cut -d ' ' -f 1 <<<"${addresses//\//}" | sort -u)
    for client in "${clients[@]}"; do
      mapfile -t targets < <(targets_of "$client" "$addresses")
      on "$host" docker exec "$client" sh /bin/probe.sh "${targets[@]}" | sed "s/^/$client /"
    done
  done
}

# assert_matrix HOST…: a forbidden connection must be refused, and not time out.
assert_matrix() {
  local results expected client target allowed
  results=$(probe "$@")
  expected=$(while read -r client target _; do
    allowed=" ${matrix[${client%.surge}]} "
    if [[ "$allowed outside " == *" ${target%=*} "* ]] ||
      [[ $target != *"=$network."* && $allowed == *" ${target%%:*}:* "* ]]; then
      echo "$client $target open"
    else
      echo "$client $target refused"
    fi
  done <<<"$results")
  assert_equal "the connections" "$expected" "$results"
  report "$(grep -c ' open$' <<<"$results") of $(wc -l <<<"$results") connections are open"
}

assert_all_open() { assert_equal "the closed ports" "" "$(probe "$@" | grep -v ' open$' || true)"; }

# result_of HOST TARGET COMMAND…: prints the result of one connection from the container that COMMAND enters.
result_of() { on "$1" "${@:3}" sh /bin/probe.sh "x=$2" | cut -d ' ' -f 2-; }

runs_version() { [[ $(on ops110 docker exec "$1" cat /www/index.html) == "$2" ]]; }
is_booted() { (($(on ops110 docker ps --quiet --filter health=healthy | wc -l) == 3)); }

deploy
assert_all_open "${machines[@]}"

log "containers from before the isolation keep their connections until all are replaced"
set_isolation enforce
deploy --only cleaner
assert_all_open ops110
refused 'it is suspended on this host until web is deployed with it' herdc status --limit ops110

log "the probe equals the matrix"
deploy
assert_matrix "${machines[@]}"
assert_equal "an alias on a further network" open "$(result_of ops110 memo:6379 docker exec cleaner)"
deploy --locked
assert_matches '^No changes\.'

log "the status names the connections without a reference"
on ops110 docker exec web timeout 1 nslookup example.com "$network.120" >/dev/null 2>&1 || true
expect 0 workstation herdc status
assert_matches '^ops110 +web +db:5433 +links = \[db\]$'
assert_matches '^ops100 +worker +db:7000 +links = \[db\]$'
assert_matches '^ops110 +web +edge:80 +links = \[edge\]$'
assert_matches "^ops110 +web +$network.120:2222 +host_links = \[2222\]$"
assert_matches "^ops110 +web +$network.120:53/udp +host_links = \[53\]$"
assert_matches "^ops110 +web +$metadata:80 +host_links = \[\"$metadata:80\"\]$"
assert_matches "^ops110 +web +$second:2222 +host_links = \[\"$second:2222\"\]$"
! grep -E 'web +db:5432|:8000' <<<"$output" || fail "an allowed connection is listed"

sections addresses playbook flush

log "a job and a temporary container have the access of their source, and an unknown container has none"
expect 0 workstation herdc run migrate
assert_output 'sql=db:5432 open' 'admin=db:5433 refused'
expect 0 workstation herdc exec --rm web -- sh /bin/probe.sh sql=db:5432 admin=db:5433
assert_output 'sql=db:5432 open' 'admin=db:5433 refused'
image=$(on ops110 docker inspect --format '{{.Image}}' web)
assert_equal "an unknown container" refused \
  "$(result_of ops110 "$network.100:5432" docker run --rm --network herd-e2e "$image")"

log "a container cannot forge an address, and no rule of the table filter opens a port"
for command in 'ip link set eth0 address 02:00:00:00:00:01' 'arping -c 1 -I eth0 172.18.0.1'; do
  expect "1 2" ops110 docker exec web sh -c "$command"
  assert_matches 'not permitted|permission denied'
done
on ops110 iptables -I FORWARD -j ACCEPT
expect 1 ops110 docker exec web nc -w 2 "$network.100" 5433 -e true
on ops110 iptables -D FORWARD -j ACCEPT

log "a new container corrects the MAC address that a neighbor has cached"
read -r ip mac < <(on ops110 docker inspect \
  --format '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{.MacAddress}}{{end}}' cache)
in_cleaner=(on ops110 nsenter --net --target "$(on ops110 docker inspect --format '{{.State.Pid}}' cleaner)")
"${in_cleaner[@]}" ip neighbor replace "$ip" dev eth0 lladdr 02:00:00:00:00:01 nud stale
expect 0 workstation herdc restart cache
assert_equal "the cached address" "$mac" "$("${in_cleaner[@]}" ip neighbor show "$ip" | cut -d ' ' -f 5)"

log "the status reports lost rules, and a deployment restores them"
on ops110 ebtables -t nat -F PREROUTING
refused 'rules missing or changed' herdc status --limit ops110
expect 0 workstation herdc deploy --dry-run --verbose --limit ops110 # the status shows only a host's first change
assert_output 'isolation: enforce'

log "the probe equals the matrix during a rolling update, in which no request fails"
change cluster.herd 'VERSION = "v1", DB' 'VERSION = "v2", DB'
change cluster.herd 'VERSION = "v1", NODE' 'VERSION = "v3", NODE'
start requests nsenter --net="$switch" bash -c \
  "while :; do curl -s -o /dev/null -w '%{http_code}\n' http://$network.100/; sleep 0.2; done"
requester=$started
start deployment on workstation herdc deploy --yes --wait 300
deployment=$started
wait_for 120 "the surge container" runs_version web.surge v2
assert_matrix ops110
on ops110 docker exec web.surge touch /ready
wait_for 120 "the new container" runs_version web v2
assert_matrix ops110
on ops110 docker exec web touch /ready
wait "$deployment" || fail "$(cat "$WORK/deployment.log")"
stop "$requester"
assert_equal "the statuses of the requests" 200 "$(sort -u "$WORK/requests.log")"

log "the probe equals the matrix after a reboot"
power_off ops110
boot_light_host ops110
add_gateway ops110
wait_for 120 "the containers" is_booted
assert_matrix ops100 ops110

log "the suggested lines open the ports"
change cluster.herd 'env { PORTS = "8080"' 'links = [db, edge], host_links = [2222], env { PORTS = "8080"'
change cluster.herd '[2222]' "[2222, \"$metadata:80\"]"
change cluster.herd '"v2"' '"v3"'
deploy
assert_equal "the ports that are closed to web" "cache:7000 node:9100 node:9100" \
  "$(probe ops110 | sed -n 's/^web \(.*\)=.* refused/\1/p' | xargs)"
assert_equal "the name of the proxy" open "$(result_of ops110 edge:80 docker exec web)"

log "a container on two networks is isolated on both"
change cluster.herd 'links = [db, edge]' 'links = [cache], networks = ["default", "backend"]'
if (($(on ops110 docker version --format '{{.Server.Version}}' | cut -d . -f 1) < 25)); then
  refused 'needs Docker 25' herdc deploy --dry-run
  change cluster.herd 'links = [cache], networks = ["default", "backend"]' 'links = [db, edge]'
else
  deploy
  matrix[web]+=" cache:* cache:6379 cache:7000 *:2222 $metadata:80"
  assert_matrix ops110
fi

log "the mode \`report\` refuses nothing, and names the connections"
set_isolation report
deploy --only db
assert_all_open "${machines[@]}"
run workstation herdc status
assert_matches '^ops100 +db +node:9100 +links = \[node\]$'

log "switching it off leaves no rule behind"
set_isolation off
deploy
assert_all_open "${machines[@]}"
for host in "${machines[@]}"; do
  assert_equal "the rules on $host" "" \
    "$(on "$host" sh -c 'iptables-save; ip6tables-save; ebtables-save' | grep HERD-ISO || true)"
done
