# Changes that are more than a new version: a routed port, the hosts of a routed service, a data directory, and a bad
# secret while another host is down. The ensemble is not deployed.
start_machines
sed -i '/^service zookeeper/,/^}/d; /^volume zookeeper/d' "$source/cluster.herd"
cat >>"$source/cluster.herd" <<'END'

volume notes { host_path = "/srv/one" }

service worker {
  image   = web-image
  on      = ops
  memory  = 64MiB
  cpus    = 1
  secrets = [from-command]
  ports { http = { listen = 8080, host_port = 9090 } }
  mounts { "/data" = notes }
  health {
    command      = ["grep", "--quiet", "from-command", "/run/secrets/from-command"]
    interval     = 1s
    start_period = 1s
  }
}
END
deploy

change web/server.pl "'v1'" "'v2'"
deploy --dry-run
assert_matches '^~ web: replace on ops100, ops110, ops120'
change web/server.pl "'v2'" "'v1'"

log "a new port"
change cluster.herd 'ports { http = 8080 }' 'ports { http = { listen = 8080, host_port = 8081 } }'
deploy
[[ $output == *'Deploy web (ops120)'*'Deploy edge (ops100)'* ]] || fail "the proxies were not updated after the service"
for host in "${machines[@]}"; do wait_for 20 "the page on $host" page "$host"; done

log "a host leaves the routed service"
mkdir "$WORK/monitor"
start client nsenter --net="$switch" "$scenarios/clients.py" browse "$requests" "$(address_of ops100)" www.test.example.com
wait_for 30 "a slow response" grep -q 'slow v1' "$requests"
change cluster.herd $'on      = ops\n  memory  = 128MiB' $'on      = ["ops100", "ops110"]\n  memory  = 128MiB'
deploy --prune --only web
kill "$started"
assert_equal "the hosts of web" "ops100 ops110" "$(instances web | cut -d ' ' -f 1 | xargs)"
assert_equal "the failed requests" "" "$(awk '$4 ~ /^-/' "$requests")"

log "a new data directory"
on ops100 touch /srv/one/note
workers=$(instances worker)
change cluster.herd /srv/one /srv/two
refused herdc deploy --yes --only worker
assert_output "--allow-data-change notes"
assert_equal "the workers" "$workers" "$(instances worker)"
change cluster.herd /srv/two /srv/one

log "a bad secret while a host is down"
on ops120 docker stop worker >/dev/null
untouched=$(instances worker | grep ^ops110)
cp "$home/from-command" "$WORK/good"
echo wrong >"$home/from-command"
refused herdc deploy --yes --only worker --limit 'all:!ops120' --wait 8
on ops100 docker exec worker cat /run/secrets/from-command | cmp - "$WORK/good" || fail "the secret was not rolled back"
assert_equal "the second host" "$untouched" "$(instances worker | grep ^ops110)"
cp "$WORK/good" "$home/from-command"

log "the service moves away from its data"
change cluster.herd $'on      = ops\n  memory  = 64MiB' $'on      = "ops100"\n  memory  = 64MiB'
deploy --prune
change cluster.herd 'on      = "ops100"' 'on      = "ops110"'
refused herdc deploy --yes --prune
assert_output "worker would start on ops110 without its data on ops100"
expect 0 ops100 docker exec worker test -e /data/note
on ops110 touch /srv/one/note
deploy --prune --allow-data-change notes
expect 0 ops110 docker exec worker test -e /data/note

log "a renamed cluster"
containers=$(instances web worker edge)
change cluster.herd 'cluster e2e' 'cluster shop'
refused herdc deploy --yes
assert_output "--take-over ops100"
deploy --take-over ops
assert_equal "the containers" "$containers" "$(instances web worker edge)"
expect 0 workstation herdc status
