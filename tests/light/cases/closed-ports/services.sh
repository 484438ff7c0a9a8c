# shellcheck shell=bash
# shellcheck disable=SC2154 # run.sh sets these variables
# Only the services that reference an `unauthenticated` one get an answer from it.
echo 'machines far { hosts = ["ops120"], address = "10.77.0.120" }' | declare_in_project
cp "$source/cluster.herd" "$WORK/without-services.herd"
declare_in_project <<'END'
image open-image {
  name            = "open"
  dockerfile      = "web/Dockerfile"
  replication     = "stateless"
  hermetic        = true
  unauthenticated = false

  allow HERD6050 because "the tests copy the host's BusyBox"
}
service console from small {
  image = open-image
  on    = ops
  env { VERSION = "console" }
  ports { http = { listen = 8080, host_port = 8081, address = "0.0.0.0" } }
}
service stranger from small { on = ["ops100", "ops120"], env { VERSION = "stranger" }, ports { http = 8080 } }
service friend from small {
  on = ["ops100", "ops120"]
  env { CONSOLE = console.ports.http.endpoints[0] }
}
END
cp "$source/cluster.herd" "$WORK/without-gate.herd"
declare_in_project <<'END'
service gated from small { on = far, upgrade { gate = ["sh", "-c", "timeout 3 wget -qO- http://10.77.0.100:8081/"] } }
END
console=$network.100:8081
deploy
assert_equal "the answer of a service with a login" console "$(answer ops120 stranger "$console")"

log "a running client keeps its access until it is replaced"
sed -i 's/unauthenticated = false/unauthenticated = true/' "$source/cluster.herd" "$WORK/without-gate.herd"
compile
prepare_host ops120 far
assert_equal "the answer to the old container" console "$(answer ops120 friend "$console")"
strangers=$(instances stranger)
deploy
assert_equal "the unrelated containers" "$strangers" "$(instances stranger)"
deploy
assert_output 'No changes'
expect 0 workstation herdc status

assert_only_friends() { # HOST ADDRESS:PORT
  assert_equal "the answer of $2 to the client on $1" console "$(answer "$1" friend "$2")"
  assert_equal "the answer of $2 to the other container on $1" none "$(answer "$1" stranger "$2")"
}

log "an unrelated container gets no answer, on any address, and a client does"
gateway=$(on ops100 docker inspect --format '{{range .NetworkSettings.Networks}}{{.Gateway}}{{end}}' console)
for target in "$console" "$gateway:8081" console:8080; do assert_only_friends ops100 "$target"; done
assert_only_friends ops120 "$console"
assert_equal "the answer of another service" stranger "$(answer ops120 stranger "$network.100:8080")"
assert_equal "the answer to a host" console "$(on ops120 curl -sm 5 "$console")"
expect 0 workstation herdc exec --rm --host ops120 friend -- timeout 3 wget -qO- "http://$console/"

log "neither does a container on another bridge, even with the MAC address of the client"
mac=$(on ops120 docker inspect --format '{{range .NetworkSettings.Networks}}{{.MacAddress}}{{end}}' friend)
image=$(on ops120 docker inspect --format '{{.Image}}' stranger)
on ops120 docker network create other >/dev/null
for name in bridge other; do
  on ops120 docker run --detach --init --name "on-$name" --network "$name" --mac-address "$mac" "$image" >/dev/null
  assert_equal "the answer on $name" none "$(answer ops120 "on-$name" "$console")"
  assert_equal "another answer on $name" stranger "$(answer ops120 "on-$name" "$network.100:8080")"
  on ops120 docker rm --force "on-$name" >/dev/null
done

log "the rules survive a reboot"
power_off ops120
power_on ops120
for name in friend stranger; do wait_for 30 "$name" on ops120 docker exec "$name" true; done
assert_only_friends ops120 "$console"

log "the gate of a removed client still has access, and the rules go away with the service"
cp "$WORK/without-gate.herd" "$source/cluster.herd"
deploy --prune
cp "$WORK/without-services.herd" "$source/cluster.herd"
deploy --prune
for host in ops100 ops120; do
  assert_equal "the rules on $host" '' "$(on "$host" iptables-save | grep HERD-ISO || true)"
done
