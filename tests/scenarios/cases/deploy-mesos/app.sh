# An ordinary app has its own Dockerfile, a generated secret and a database that is a service, but no name server of the
# cluster. A change of its code fails no request. Its tasks reach no server that they do not reference, a machine
# outside the cluster does not reach them, and former passwords stop working.

start_with production

log "an app with its own Dockerfile and a database"
mkdir "$source/shop"
cat >"$source/shop/Dockerfile" <<'END'
FROM std.postgres.client
COPY serve.pl /serve.pl
USER 1000
ENTRYPOINT ["perl", "/serve.pl"]
END
cat >"$source/shop/serve.pl" <<'END'
use IO::Socket::INET;
$SIG{PIPE} = 'IGNORE';
my $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 64, ReuseAddr => 1) or die $!;
while (my $client = $server->accept) {
  while (<$client>) { last if /^\r?$/ }
  my $row = `psql -XAtq postgres://shop\@$ENV{DB}/shop --command 'select text from notes'`;
  print $client "HTTP/1.0 200 OK\r\n\r\nfirst version: $row";
}
END
cat >>"$example" <<END
secret shop-password { generate = true }
volume shop-data { host_path = "/disk/ssd/data/shop" }

service shop-db from std.postgres.server {
  on       = "ops100"
  memory   = 256MiB
  cpus     = 0.25
  username = "shop"
  password = shop-password
  mounts { "/data" = shop-data }
  ports { sql { host_port = 15432 } } # the proxies have port 5432
  allow HERD4211 because "the test makes no backups"
}

image shop-code { dockerfile = "shop/Dockerfile", replication = "stateless" }

app shop {
  image     = shop-code
  instances = 2
  cpus      = 0.25
  memory    = 64MiB
  ports { http = { listen = 8080, service = 10001 } }
  env { DB = join(shop-db.ports.sql.endpoints, ","), PGPASSWORD = shop-password }
  health { interval = 10s, timeout = 5s }
  marathon { container { docker { parameters = [{ key = "dns", value = "$network.1" }] } } }
}
END
edit_example 'proxy edge {' 'proxy edge {
  route "shop.\(cluster.domain)" { to = shop.ports.http }'
adapt_example
expect 0 workstation herdc secret generate
deploy_example playbook
expect 0 ops100 docker exec shop-db psql --command \
  "create table notes as select 'a row' as text; grant select on notes to shop" shop
for host in "${machines[@]}"; do
  assert_equal "the app's page on $host" "first version: a row" "$(route "$host" shop /)"
done

log "a change of the app's code"
while :; do
  for host in "${machines[@]}"; do route "$host" shop / || echo "failed on $host at $(date +%T)"; done
  sleep 0.5
done >"$WORK/shop-requests" &
shop_client=$!
change shop/serve.pl 'first version' 'second version'
expect 0 workstation herdc plan
assert_matches 'replace +app shop'
expect 0 workstation herdc build --images --build-network host
on workstation git add --all
expect 0 workstation herdc check --staged
commit "Change the app's code"
play
for host in "${machines[@]}"; do
  assert_equal "the app's page on $host" "second version: a row" "$(route "$host" shop /)"
done
kill "$shop_client"
assert_empty "the failed requests" awk '!/^(first|second) version: a row$/' "$WORK/shop-requests"

log "the ports that a task and an outsider reach"
read -r agent container _ < <(tasks | grep /shop)

# reach_from_task HOST PORT: prints whether the app's task can connect.
reach_from_task() {
  # shellcheck disable=SC2016 # Perl's variables
  on "$agent" docker exec "$container" perl -MIO::Socket::INET -e \
    'print IO::Socket::INET->new(PeerAddr => $ARGV[0], Timeout => 5) ? "open" : "closed"' "$(address_of "$1"):$2"
}

assert_equal "the database, from the task" open "$(reach_from_task ops100 15432)"
for endpoint in ops110:8080 ops110:5050 ops110:2181 "${agents[@]/%/:5051}"; do
  assert_equal "$endpoint, from the task" closed "$(reach_from_task "${endpoint%:*}" "${endpoint#*:}")"
done
runs=$(job_outputs)
expect 0 workstation herdc run hello
wait_for 180 "the job's output" printed_since "$runs"

task=$(console marathon /v2/apps/shop/tasks | jq -r '.tasks[0] | "\(.host):\(.ports[0])"')
for endpoint in "$task" ops110:10001; do
  request=(curl --silent --fail --max-time 10 "http://$(address_of "${endpoint%:*}"):${endpoint#*:}/")
  assert_equal "$endpoint, from the cluster" "second version: a row" "$(from_host ops100 "${request[@]}")"
  if at_switch "${request[@]}"; then fail "a machine outside the cluster reaches $endpoint"; fi
done

log "the passwords after a change of the logins"

# status_with LOGIN HOST:PORT/PATH: prints the status of a request with an empty object.
status_with() {
  api_login=$1 authorization |
    on cow201 curl --silent --output /dev/null --write-out '%{http_code}' --header @- --data '{}' "http://$2"
}

old_operator=$api_login
old_framework=marathon:$(stored_secret framework-password)
api_login+=-changed
set_logins
deploy_example herdc
assert_logins
leader=$(console mesos /master/state-summary | jq -r .hostname)
for api in "$leader:5050/api/v1" cow202:5051/api/v1 ops100:8080/v2/apps; do
  assert_equal "the status of $api with the old login" 401 "$(status_with "$old_operator" "$api")"
  [[ $(status_with "$api_login" "$api") != 401 ]] || fail "$api refuses the new login"
done
assert_equal "the status of Chronos with the old login" 401 "$(route ops100 chronos /v1/scheduler/jobs \
  --header @<(api_login=$old_operator authorization) --output /dev/null --write-out '%{http_code}')"
api=$leader:5050/api/v1/scheduler
assert_equal "the status of $api with the old password" 401 "$(status_with "$old_framework" "$api")"
new_framework=marathon:$(stored_secret framework-password)
[[ $(status_with "$new_framework" "$api") != 401 ]] || fail "$api refuses the new password"
