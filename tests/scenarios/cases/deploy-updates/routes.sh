# The port and the hosts of a routed service change.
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
start_load "$(address_of ops100)" www.test.example.com
change cluster.herd $'on      = ops\n  memory  = 128MiB' $'on      = ["ops100", "ops110"]\n  memory  = 128MiB'
deploy --prune --only web
stop_load
assert_equal "the hosts of web" "ops100 ops110" "$(hosts_of web)"
change cluster.herd $'on      = ["ops100", "ops110"]\n  memory  = 128MiB' $'on      = ops\n  memory  = 128MiB'
deploy

log "a proxy that is not running is reported"
on ops120 docker stop edge >/dev/null
change cluster.herd 'memory  = 128MiB' 'memory  = 128MiB, env { ROUND = "2" }'
refused 'ops120: edge: its state is' herdc deploy --yes --only web
assert_output 'ops120: proxy edge is not running, so its routes were not checked'
change cluster.herd 'memory  = 128MiB, env { ROUND = "2" }' 'memory  = 128MiB'
deploy
