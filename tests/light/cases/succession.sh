# A single service with a route changes its host without running twice, and two hosts swap their addresses.
start_light_hosts ops100 ops110
declare_proxy_image
declare_in_project <<'END'
volume rows { host_path = "/srv/rows" }
service db from small { on = "ops100", replication = "single", mounts { "/rows" = rows } }

service web from small {
  on          = "ops110" # web
  replication = "single"
  env { VERSION = "v1" }
  ports { http = 8080 }
}

proxy edge {
  on    = "ops100"
  image = proxy-image
  route "www.test.example.com" { to = web.ports.http, check = "/", interval = 2s }
}
END
deploy
on ops100 docker exec db touch /rows/first

log "the new container of a single service fails, so the old one returns"
change cluster.herd '"ops110" # web' '"ops100", args = ["false"] # web'
expect 1 workstation herdc deploy --yes --prune --wait 5
wait_for 20 "the route" page ops100

log "the old one stops before the new one starts"
change cluster.herd ', args = ["false"] # web' ' # web'
began=$(date +%s)
deploy --prune
assert_equal "the page" v1 "$(page ops100)"
assert_equal "the hosts of web" ops100 "$(hosts_of web)"
stopped=$(on ops110 docker events --since "$began" --until "$(date +%s)" --filter container=web --filter event=die \
  --format '{{.TimeNano}}')
started=$(date --date "$(on ops100 docker inspect --format '{{.State.StartedAt}}' web)" +%s%N)
((stopped < started)) || fail "both containers have run at once"

log "two hosts swap their addresses, and each advice is followed"
sed -i '/^service web/,$d' "$source/cluster.herd"
deploy --prune
change cluster.herd '\(host.number)' '\(210 - host.number)'
refused '--take-over ops100' herdc deploy --yes
refused HERD7036 herdc deploy --yes --prune --take-over ops
change cluster.herd '"/srv/rows"' "\"/srv/rows\", $(grep -m 1 -o 'previous {[^}]*}' <<<"$output")"
deploy --prune --take-over ops
assert_equal "the rows" first "$(on ops110 docker exec db ls /rows)"
