# Counts the calls of Docker in a pull, a probe and a replacement, also behind a proxy.
require docker-registry
start_light_hosts ops100
echo "{ version: 0.1, storage: { filesystem: { rootdirectory: $WORK/registry } }, http: { addr: ':5000' } }" \
  >"$WORK/registry.yml"
start registry at_switch docker-registry serve "$WORK/registry.yml"
wait_for 20 "the registry" at_switch curl --fail "http://$network.1:5000/v2/"
change cluster.herd 'domain =' "registry = \"$network.1:5000\", domain ="
echo 'RUN true' >>"$source/web/Dockerfile" # shows that the image has a shell, which --health-cmd needs
record_docker_calls ops100
calls=$WORK/ops100/calls

# The kinds of health checks.
declare -A checks=(
  [plain]=''
  [http]='health { path = "/", start_period = 1s, interval = 1s }'
  [shell]='health { command = ["test", "-e", "/www/index.html"], start_period = 1s, interval = 1s }'
)

# add_service NAME KIND
add_service() {
  declare_in_project <<END
service $1 from small {
  on = ops
  env { VERSION = "v1" }
  ports { http = { listen = 8080, publish = false } }
  ${checks[$2]}
}
END
}

# count REGEX: prints the number of the recorded calls that match.
count() { grep -cE -- "^($1)( |\$)" "$calls" || true; }

# assert_calls LABEL COUNT REGEX
assert_calls() { [[ $(count "$3") == "$2" ]] || fail "$1: expected $2 of '$3' in $(cut -c -100 "$calls")"; }

# check_probe LABEL COMMAND_CHECKS: runs the commands that only probe the host. Sets $probe_calls to the number of calls
# of each, apart from those that run a health check.
check_probe() {
  : >"$calls"
  expect 0 workstation herdc status
  assert_calls "a probe of $1" 1 'ps|container ls'
  assert_calls "a probe of $1" 1 '(container )?inspect'
  assert_calls "a probe of $1" "$2" exec
  probe_calls="$(($(count '.*') - $2)) in status"

  : >"$calls"
  deploy
  assert_matches '^No changes\.'
  probe_calls+=", $(($(count '.*') - $(count exec))) in a deployment without changes"
  report "calls with $1: $probe_calls"
}

log "a probe of one service"
add_service http http
deploy
check_probe "1 service" 0
calls_for_one=$probe_calls

log "nine services that share a new image"
for name in plain{,-2,-3} shell{,-2,-3} http-{2,3,4}; do
  add_service "$name" "${name%-*}"
done
echo '# another image' >>"$source/web/serve.sh"
: >"$calls"
deploy
assert_calls "the deployment" 1 '(image )?pull'
assert_calls "the deployment" 0 '(image )?load'

log "a probe of ten services"
check_probe "10 services" 3
[[ $probe_calls == "$calls_for_one" ]] || fail "a probe makes calls for each service: $(cut -c -100 "$calls")"

log "a replacement by the service's script; the tag is that of the first image, which costs one more call"
sed -i 's/"v1"/"v2"/' "$source/cluster.herd"
compile
deliver ops100
grep -q -- --health-cmd= "$tree/core/shell.sh" || fail "the service has another kind of check"
for name in plain http shell; do
  : >"$calls"
  expect 0 ops100 "core/$name.sh"
  made=$(count '.*')
  ((made - $(count exec) <= 16)) || fail "the replacement of $name has made $made calls: $(cut -c -100 "$calls")"
  (($(count exec) <= 1)) || fail "the health check of $name has run more than once"
  assert_calls "the replacement" 1 '(container )?create'
  assert_equal "the page" v2 "$(on ops100 docker exec "$name" cat /www/index.html)"
  report "a replacement of $name makes $made calls"
done

log "behind a proxy, each new container starts once, and no request fails"
declare_proxy_image
declare_in_project <<'END'
secret token { command = ["echo", "hunter2"] }

service routed from small {
  on      = ops
  secrets = [token]
  env { VERSION = "r1" }
  ports { http = { listen = 8080, publish = false } }
  health { path = "/", start_period = 1s, interval = 1s }
}

proxy www {
  on    = ops
  image = proxy-image
  route "*" { to = routed.ports.http, check = "/", interval = 1s }
}
END
deploy
start requests nsenter --net="$switch" bash -c \
  "while :; do curl -s -o /dev/null -w '%{http_code}\n' http://$network.100/; sleep 0.1; done"
requester=$started
for version in 2 3; do # the second update replaces a container that was promoted
  change cluster.herd "\"r$((version - 1))\"" "\"r$version\""
  : >"$calls"
  deploy
  assert_calls "the update" 1 '(container )?create'
  assert_calls "the update" 1 '(container )?start'
  assert_equal "the page" "r$version" "$(at_switch curl -s "http://$network.100/")"
done
stop "$requester"
assert_equal "the statuses of the requests" 200 "$(sort -u "$WORK/requests.log")"
on ops100 docker restart routed >/dev/null
assert_equal "the secret after a restart" hunter2 "$(on ops100 docker exec routed cat /run/secrets/token)"
deploy
assert_matches '^No changes\.'
