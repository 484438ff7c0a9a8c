# What a deployment waits for, and what it does not. The proxy comes before its private targets in the start order.
start_light_hosts ops100
declare_proxy_image
declare_in_project <<'END'
service web from small {
  on    = ops
  ready = 6s
  env { VERSION = "v1" }
  ports { http = { listen = 8080, publish = false } }
  health { path = "/" }
}

service wiki from small {
  on = ops
  env { VERSION = "wiki" }
  ports { http = { listen = 8080, publish = false } }
}

proxy edge {
  on    = ops
  image = proxy-image
  route "web.example.com" { to = web.ports.http, check = "/" }
  route "wiki.example.com" { to = wiki.ports.http, check = "/" }
}
END

page() { at_switch curl --silent --max-time 5 --header "Host: $1.example.com" "http://$network.100/"; }
serves() { [[ $(page "$1") == "$2" ]]; } # ROUTE PAGE

log "the proxy starts before its targets, while the name server does not answer"
on ops100 iptables --insert OUTPUT --protocol udp --dport 53 --jump DROP
on ops100 iptables --insert FORWARD --protocol udp --dport 53 --jump DROP
deploy
serves web v1 || fail "web is not served"

log "it also starts again without one target, and serves the other one from its first request on"
on ops100 docker stop web
on ops100 docker restart edge
wait_for 20 "the proxy" on ops100 docker exec edge haproxy-start health
serves wiki wiki || fail "wiki is not served"

log "a reload keeps the addresses, even if no name can be resolved"
deploy
proxy_network=/proc/$(on ops100 docker inspect --format '{{.State.Pid}}' edge)/ns/net
block_names() { on ops100 nsenter --net="$proxy_network" iptables "$1" OUTPUT --destination 127.0.0.11 --jump DROP; }
block_names --insert
on ops100 docker exec edge sh -c 'rm /run/haproxy/loaded && kill -s USR2 1'
wait_for 20 "the reload" on ops100 docker exec edge grep running /run/haproxy/loaded
serves web v1 || fail "the reload has lost the address of web"
block_names --delete

log "the URLs are printed before the watch, which lasts as long as \`ready\` says"
change cluster.herd '"v1"' '"v2"'
change cluster.herd 'ready = 6s' 'ready = 20s'
start_deployment --wait 10
wait_for 60 "the watch" grep --extended-regexp 'Watching the new containers for [0-9]+ s' "$WORK/deployment.log"
grep --quiet http://web.example.com "$WORK/deployment.log" || fail "the URLs are missing"
serves web v2 || fail "the new version does not serve"
started=$(on ops100 docker inspect --format '{{.State.StartedAt}}' web)
# shellcheck disable=SC2016 # expanded on each attempt
wait_for 20 "the end of the default watch" eval '((EPOCHSECONDS > $(date --date="$started" +%s) + 12))'
on ops100 docker exec web killall httpd
if wait "$deployment"; then
  fail "the deployment has missed the crash"
fi
grep --quiet 'web has crashed after its update' "$WORK/deployment.log" || fail "$(<"$WORK/deployment.log")"
