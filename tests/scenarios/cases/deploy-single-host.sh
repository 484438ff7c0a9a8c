# The project of `herdc init` on one server, under load. Then Debian's Miniflux runs beside it, and the server gets a
# public address.
# It checks updates, a new port, replicas, a rollback without git, and the maintenance page.
machines=(ops100)
start_machines
init_starter
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
shorten_route_intervals
change app/app.py '    elif environ' '    elif environ["PATH_INFO"] == "/slow":
        status, text = "200 OK", query("SELECT 1 FROM pg_sleep(1)")
    elif environ'
change app/Dockerfile '--threads=4' '--threads=8'
deploy --build-network host

site=$(address_of ops100)
visit() { at_switch curl --silent --show-error --max-time 10 "$@"; }
start_load "$site" www.example.com

log "a new version"
change app/app.py 'Hello' 'Greetings'
deploy --build-network host
assert_output 'the new container starts first'
[[ $(visit "http://$site/") == Greetings* ]] || fail "the page has not changed"
assert_no_failed_request

log "a broken version, a restart and a rollback without git"
change cluster.herd '  image  = app' '  image  = app, args = ["false"]'
refused "The deployment stopped" herdc deploy --yes
assert_matches '^error: ops[0-9]+: web'
change cluster.herd ', args = ["false"]' ''
deploy
expect 0 workstation herdc restart web
rm -r "$source/.git"
expect 0 workstation herdc rollback --yes
[[ $(visit "http://$site/") == Hello* ]] || fail "the page was not rolled back"
assert_no_failed_request

log "another port and another check"
change app/app.py '== "/health"' '== "/ready"'
change app/Dockerfile '8000/health' '8001/ready'
change app/Dockerfile '0.0.0.0:8000' '0.0.0.0:8001'
change cluster.herd 'listen = 8000' 'listen = 8001'
change cluster.herd '"/health"' '"/ready"'
deploy --build-network host
assert_no_failed_request

log "replicas"
change cluster.herd '  image  = app' '  image  = app, replicas = 2'
deploy
has_served() { on ops100 docker logs web-2 2>&1 | grep -q '"GET / '; }
wait_for 20 "requests at the second replica" has_served
expect 0 workstation herdc restart web
change cluster.herd ', replicas = 2' ''
deploy --prune
assert_equal "the containers" "db edge web" "$(on ops100 docker ps --format '{{.Names}}' | sort | xargs)"
stop_load

log "a dump of the database, and the only copy of a service"
on workstation sh -c 'herdc exec db -- pg_dump app >/root/dump.sql'
(($(grep -c '^20[0-9-]* ' "$home/dump.sql") > 100)) || fail "the dump lacks the visits"
refused '--allow-downtime db' herdc drain ops100
expect 0 workstation herdc reboot --dry-run
assert_output 'db: it runs only on ops100'

log "the maintenance page"
change cluster.herd '"/ready" }' '"/ready", maintenance { page = "Back soon" } }'
deploy
assert_equal "the page" "Back soon 503" "$(visit --write-out ' %{http_code}' "http://$site/" | tr -d '\n')"
change cluster.herd ', maintenance { page = "Back soon" }' ''

log "Miniflux, with a password in its URL"
mkdir "$source/miniflux"
cat >"$source/miniflux/Dockerfile" <<'END'
FROM std.debian.base
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends miniflux \
  && rm -rf /var/lib/apt/lists/*
USER 10000:10000
CMD ["miniflux"]
END
cat >>"$source/cluster.herd" <<'END'
secret feeds-password {}
image miniflux {
  dockerfile  = "miniflux/Dockerfile"
  replication = "stateless"
}
service feeds {
  image  = miniflux
  on     = servers
  memory = 256MiB
  cpus   = 1
  ports { http = { listen = 8080, publish = false } }
  health { command = ["miniflux", "-healthcheck", "auto"], interval = 2s }
  env {
    DATABASE_URL   = "postgres://feeds:\(url_encode(feeds-password))@\(db.name)/\(db.database)?sslmode=disable"
    LISTEN_ADDR    = "0.0.0.0:8080"
    RUN_MIGRATIONS = 1
  }
}
END
change cluster.herd '  password = db-password' '  password = db-password, roles = { feeds = feeds-password }'
change cluster.herd '  route "*"' \
  '  route "feeds.example.com" { to = feeds.ports.http, check = "/healthcheck" }'$'\n''  route "*"'
shorten_route_intervals
deploy_feeds() { # PASSWORD
  store_secret feeds-password <<<"$1"
  deploy --build-network host --verbose
  assert_no_secret "the output" feeds <<<"$output"
  assert_equal "Miniflux's check of its database" OK \
    "$(visit --header 'Host: feeds.example.com' "http://$site/healthcheck")"
}
deploy_feeds "p@ss/w%41rd:$secret_marker"
find "$source/generated" -type f -exec cat {} + | assert_no_secret "the generated files" DATABASE_URL
before=$(instances web edge)
deploy_feeds "n@w/%zz $secret_marker"
assert_equal "a container that does not use the password" "$before" "$(instances web edge)"

log "a public address, given by name"
public=10.78.0.100
at_switch ip address add 10.78.0.1/24 dev switch
on workstation ip address add 10.78.0.2/24 dev herd0
on ops100 ip address add "$public/24" dev herd0
on workstation sh -c "echo $public www.example.net >>/etc/hosts"
sed -i "s/^ops100,/&$public,/" "$home/.ssh/known_hosts"
change cluster.herd "address = \"$site\"" "address = \"$site\", public_address = \"www.example.net\""
deploy
assert_equal "the locked address" "$public" "$(jq -r '.addresses["www.example.net"]' "$source/herd.lock")"
visit --fail "http://$public/"
