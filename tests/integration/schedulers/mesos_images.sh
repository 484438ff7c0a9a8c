#!/usr/bin/env bash
# Builds and runs the Mesos, Marathon and Chronos images on a real engine. ClusterD's package and the two base images
# are fakes, so this tests the Dockerfiles and the entry points, not the programs. tests/online/run.sh uses the real
# ones.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/harness/dockerd.sh
source "$harness/dockerd.sh"

require_herdc
require "$docker" dockerd docker-registry skopeo debootstrap dpkg-deb ip jq python3 socat
isolate "$@"

data=$WORK/docker-data
mkdir -p "$data" "$WORK"/{client,project,workdir,www,bin,fake,package/DEBIAN}
export DOCKER_HOST=unix://$WORK/docker.sock DOCKER_CONFIG=$WORK/client
registry "$WORK/registry"
engine building
debian=$registry/library/debian:bookworm-20260824-slim
HERDC_DEBIAN=bookworm base "$debian"

log "publish the fake base images and the fake package"
# Both bases run a program that prints its arguments and its environment. The paths are those of the makers' Dockerfiles
# (mesosphere/marathon 9ee9f3c, tools/packager/docker/Dockerfile; mesos/chronos 7eff5e0, Dockerfile).
# shellcheck disable=SC2016 # the fake expands these
printf '#!/bin/sh\necho "arguments: $*"\ncase $3 in @*) xargs <"${3#@}";; esac\nenv\n' |
  install /dev/stdin "$WORK/bin/java"
cp "$WORK/bin/java" "$WORK/fake/"
printf 'FROM %s\nCOPY java /usr/bin/java\nCOPY java /marathon/bin/marathon\n' "$debian" >"$WORK/fake/Dockerfile"
"$docker" build --quiet --tag "$registry/mesosphere/marathon:v1.11.24" \
  --tag "$registry/mesosphere/chronos:v3.0.2" "$WORK/fake" >/dev/null
for image in "$debian" "$registry"/mesosphere/{marathon:v1.11.24,chronos:v3.0.2}; do
  "$docker" push --quiet "$image" >/dev/null
done

# The dependencies are those for Debian 12 in m3scluster/clusterd abc0162, CMakeLists.txt. The master restores the
# default action of SIGTERM and raises it again, as src/logging/logging.cpp does.
printf '%s\n' 'Package: aventer-mesos' 'Version: 0.0-test' 'Architecture: all' 'Maintainer: test' 'Description: fake' \
  'Depends: libapr1,libcurl4-nss-dev,libsvn-dev,libevent-openssl-2.1-7,libevent-pthreads-2.1-7' \
  >"$WORK/package/DEBIAN/control"
install -D /dev/stdin "$WORK/package/usr/bin/mesos-master" <<'END'
#!/usr/bin/perl
exit if @ARGV;
$SIG{TERM} = sub { $SIG{TERM} = 'DEFAULT'; kill 'TERM', $$ };
print STDERR "running as $<\n";
sleep while 1;
END
dpkg-deb --build "$WORK/package" "$WORK/www/mesos.deb" >/dev/null
port=$(free_port)
start www python3 -m http.server --bind 127.0.0.1 --directory "$WORK/www" "$port"

cd "$WORK/project"
cp "$integration/schedulers/mesos_images/cluster.herd" .
jq --arg url "http://127.0.0.1:$port/mesos.deb" --arg digest "sha256:$(sha256sum <"$WORK/www/mesos.deb" | cut -c -64)" \
  '{version, debs: (.debs | map_values(. + {$url, $digest}))}' "$root/tests/support/herd.lock" >herd.lock
mirror_for_skopeo "$WORK/home"
HOME=$WORK/home "$HERDC" lock --refresh "docker.io/${debian#*/}" >/dev/null # replaces the pin that herdc ships
"$HERDC" build --quiet
build() { generated/stack/images/build.sh --network host >"$WORK/build.log" 2>&1; }

log "a package that differs from its pin is not installed"
cp "$WORK/www/mesos.deb" "$WORK/mesos.deb"
echo >>"$WORK/www/mesos.deb"
if build || ! grep -q 'package.deb: FAILED' "$WORK/build.log"; then
  fail "the checksum was ignored: $(tail "$WORK/build.log")"
fi
cp "$WORK/mesos.deb" "$WORK/www/"
build || fail "images/build.sh: $(tail -n 30 "$WORK/build.log")"

image() { jq -r --arg name "$1" '.images[$name].id' generated/stack/images/built.json; }
has() { grep -qxF -e "$1" "$WORK/out" || fail "no line '$1' in: $(<"$WORK/out")"; }

log "the master stops on SIGTERM"
chown 5050:5050 "$WORK/workdir"
"$docker" run --detach --name master --network none --volume "$WORK/workdir:/workdir" \
  --env=MESOS_{ZK=zk://zk:2181/mesos,QUORUM=1} \
  --env MESOS_WORK_DIR=/workdir --env MESOS_ADVERTISE_IP=10.0.0.1 --env MESOS_HOSTNAME=ops1 "$(image master)" >/dev/null
wait_for 20 "the master" sh -c "$docker logs master 2>&1 | grep -x 'running as 5050'"
"$docker" stop master >/dev/null
[[ $("$docker" wait master) == 143 ]] || fail "the master was killed after the stop timeout"

log "the master gets a file with its logins, and rejects a malformed one"
mkdir "$WORK/secrets"
# shellcheck disable=SC2028 # the backslash is part of the password
echo 'a"\n' >"$WORK/secrets/agent"
# shellcheck disable=SC2016 # and so is the dollar sign
printf 'f$x' >"$WORK/secrets/framework"
# shellcheck disable=SC2016 # the fake master expands this
printf '#!/bin/sh\nexec cat "$MESOS_CREDENTIALS"\n' | install /dev/stdin "$WORK/secrets/mesos-master"
credentials_with() { # API_LOGIN
  echo "$1" >"$WORK/secrets/api"
  "$docker" run --rm --network none --volume "$WORK/workdir:/workdir" --volume "$WORK/secrets:/usr/local/sbin" \
    --env=MESOS_{ZK=zk://zk:2181/mesos,QUORUM=1,WORK_DIR=/workdir,ADVERTISE_IP=10.0.0.1,HOSTNAME=ops1} \
    --env={AGENT_PASSWORD_FILE=/usr/local/sbin/agent,FRAMEWORK_PASSWORD_FILE=/usr/local/sbin/framework} \
    --env={API_LOGIN_FILE=/usr/local/sbin/api,'FRAMEWORK_PRINCIPALS=one two'} "$(image master)" 2>&1
}
# shellcheck disable=SC2016 # the passwords must arrive unexpanded
assert_equal "the logins" 'agent=a"\n one=f$x two=f$x admin=p w' \
  "$(credentials_with 'admin:p w' | jq -r '[.credentials[] | "\(.principal)=\(.secret)"] | join(" ")')"
for login in password admin: :password admin:p:w two:password; do
  expect 1 credentials_with "$login"
  assert_output 'mesos-master: ' /usr/local/sbin/api
done

log "the master gets more than the 1,024 descriptors of Docker 29"
printf '#!/bin/sh\nulimit -Sn\n' | install -D /dev/stdin "$WORK/limit/mesos-master"
expect 0 "$docker" run --rm --network none --volume "$WORK/workdir:/workdir" --volume "$WORK/limit:/usr/local/sbin" \
  --env=MESOS_{ZK=zk://zk:2181/mesos,QUORUM=1,WORK_DIR=/workdir,ADVERTISE_IP=10.0.0.1,HOSTNAME=ops1} \
  --ulimit nofile=1024:4096 "$(image master)"
assert_output 4096

log "a master is the leader if /redirect names it"
port=$(free_port)
# Source: ClusterD 1.11.0-0.9.0, `Master::Http::redirect`.
printf 'HTTP/1.1 307 Temporary Redirect\r\nLocation: //ops10:5050\r\n\r\n' >"$WORK/redirect"
start redirect socat "TCP-LISTEN:$port,bind=127.0.0.1,fork" "SYSTEM:cat $WORK/redirect; sleep 1"
is_leader() {
  "$docker" run --rm --network host --env=MESOS_{PORT="$port",HOSTNAME="$1"} \
    --entrypoint mesos-master-leader "$(image master)"
}
wait_for 20 "the leader to be recognized" is_leader ops10
! is_leader ops1 || fail "a follower counts as the leader"

log "Marathon receives switches as empty variables"
"$docker" run --rm --network none --env=MARATHON_{HA=false,CHECKPOINT=true,DISABLE_HTTP=false,'FRAMEWORK_NAME=a b'} \
  "$(image scheduler)" >"$WORK/out"
for line in MARATHON_{DISABLE_HA=,CHECKPOINT=,'FRAMEWORK_NAME=a b'}; do has "$line"; done
[[ $(grep -c ^MARATHON_ "$WORK/out") == 3 ]] || fail "unexpected flags: $(<"$WORK/out")"
grep -q '^JAVA_TOOL_OPTIONS=.*context.minThreads=5' "$WORK/out" ||
  fail "the API would hang with one CPU: $(<"$WORK/out")"

expect 1 "$docker" run --rm --network none --env MARATHON_HTTP_CREDENTIALS=password "$(image scheduler)"
assert_output 'must be user:password'

log "Marathon's health check logs in"
port=$(free_port)
start marathon "$fakes/marathon.py" "$port" 127.0.0.1
wait_for 20 "the fake Marathon" curl --silent --data '{"user": "admin:p w"}' "http://127.0.0.1:$port/_control"
health() {
  "$docker" run --rm --network host --env "MARATHON_HTTP_PORT=$port" "$@" --entrypoint bash "$(image scheduler)" \
    "/usr/local/bin/marathon-${check-health}" >"$WORK/out"
}
health || fail "the health check fails while the leader still has the removed password"
! health --env MARATHON_HTTP_PORT=1 2>/dev/null || fail "the health check passes without Marathon"
health --env 'MARATHON_HTTP_CREDENTIALS=admin:p w' || fail "the health check fails with credentials: $(<"$WORK/out")"
health --env MARATHON_HTTP_CREDENTIALS=admin:new ||
  fail "the health check fails while the leader has the previous password"
check=leader health --env=MARATHON_{'HTTP_CREDENTIALS=admin:p w',HOSTNAME=ops1} || fail "the leader is not recognized"
! check=leader health --env=MARATHON_{'HTTP_CREDENTIALS=admin:p w',HOSTNAME=ops2} ||
  fail "a follower counts as the leader"

log "Chronos is healthy only once it has registered, and stays healthy during an election"
port=$(free_port)
mkdir -p "$WORK/summary/master"
touch "$WORK/summary/ping"
start summary python3 -m http.server --bind 127.0.0.1 --directory "$WORK/summary" "$port"
wait_for 20 "the fake master" curl --silent "http://127.0.0.1:$port/ping"
"$docker" run --detach --name cron --network host --env={PORT0=,CHRONOS_MASTERS=127.0.0.1:}"$port" --entrypoint sleep \
  "$(image cron)" infinity >/dev/null
healthy() { "$docker" exec cron bash /usr/local/bin/chronos-health >"$WORK/out"; }
frameworks() {
  printf '{"frameworks":[{"name":"chronos","active":%s},{"name":"marathon","active":true}]}' "$1" \
    >"$WORK/summary/master/state-summary"
}
! healthy || fail "Chronos is healthy before any master was elected"
frameworks false
! healthy || fail "Chronos is healthy without a registration"
frameworks true
healthy || fail "$(<"$WORK/out")"
frameworks false
healthy || fail "an election of Chronos would restart it"
rm "$WORK/summary/master/state-summary"
healthy || fail "an election of the masters would restart Chronos"

log "Chronos advertises an address that the masters can reach"
settings=(
  PORT0=31000 PORT1=31001 MESOS_ZK=zk://10.66.0.1:2181/mesos CHRONOS_ZK=10.66.0.1:2181 HOST=cow1
  SETTING_http_credentials=admin:pw
)
"$docker" run --detach --name agent --network none --add-host cow1:127.0.1.1 "$debian" sleep infinity >/dev/null
add_address() {
  nsenter --target "$("$docker" inspect --format '{{.State.Pid}}' agent)" --net ip address add "$1" dev lo
}
add_address 10.99.0.11/32 # getent returns nothing on a machine without an address
chronos() { "$docker" run --rm --network container:agent "${settings[@]/#/--env=}" "$(image cron)" >"$WORK/out" 2>&1; }
if chronos || ! grep -q 'loopback address' "$WORK/out"; then fail "Chronos started without a route: $(<"$WORK/out")"; fi
add_address 10.66.0.11/24
chronos || fail "$(<"$WORK/out")"
has LIBPROCESS_ADVERTISE_IP=10.66.0.11
has MESOSPHERE_HTTP_CREDENTIALS=admin:pw # and not among the arguments
flags='--master zk://10.66.0.1:2181/mesos --zk_hosts 10.66.0.1:2181 --http_port 31000 --hostname cow1'
has "$flags --reconciliation_interval 1" # in a file, which keeps passwords out of the process list
settings+=('SETTING_mail_password=two words')
if chronos || ! grep -q 'process list' "$WORK/out"; then fail "Chronos has started: $(<"$WORK/out")"; fi
unset 'settings[-1]'
settings+=('CHRONOS_CLUSTER_NAME=two words')
chronos || fail "$(<"$WORK/out")"
has "arguments: -jar /chronos/chronos.jar $flags --cluster_name two words --reconciliation_interval 1"
settings+=(SETTING_http_credentials=password)
if chronos || ! grep -q 'must be user:password' "$WORK/out"; then fail "Chronos has started: $(<"$WORK/out")"; fi

log "Chronos lowers the billion descriptors of Debian 13, and keeps a limit that its Java can handle"
unset 'settings[-1]'
# A test may not raise its hard limit, so a function stands in for the builtin.
start_with_limit() {
  "$docker" run --rm --network container:agent "${settings[@]/#/--env=}" \
    --env "BASH_FUNC_ulimit%%=() { if [[ \$1 == -Hn ]]; then echo $1; else echo \"ulimit \$*\"; fi; }" \
    "$(image cron)" >"$WORK/out"
}
start_with_limit 1073741816
has 'ulimit -n 65536'
start_with_limit 1048576
! grep -q '^ulimit' "$WORK/out" || fail "a limit that works was changed"
log passed
