#!/usr/bin/env bash
# Runs on the virtual host of stdlib.sh. Starts each service with its generated script, and queries it.
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM

export HERD_SECRETS=/disk
password=$(<"/disk/postgres-password")

# run_service SERVICE: runs the generated script, which must succeed.
run_service() {
  run "$WORK/tree/core/$1.sh"
  if ((code != 0)); then
    show_output
    "$docker" logs --tail 20 "$1" || true
    fail "the script of $1 failed"
  fi
}

# ask PORT [REQUEST]: prints the response from a port.
ask() {
  local answer
  exec 3<>"/dev/tcp/10.77.0.7/$1"
  if [[ -n ${2-} ]]; then
    printf '%s' "$2" >&3
  fi
  answer=$(timeout 20 cat <&3) || return 1
  exec 3>&-
  printf '%s\n' "$answer"
}

# query PASSWORD STATEMENT: runs psql against the published port.
query() {
  "$docker" exec --env PGPASSWORD="$1" postgres psql --host 10.77.0.7 --username postgres \
    --no-psqlrc --quiet --tuples-only --no-align --command "$2"
}

start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
wait_for 60 "dockerd on the machine" "$docker" version

log "the exporter reports the metrics of a running server, and that the other one is down"
run_service zookeeper
run_service exporter
request=$'GET /metrics HTTP/1.1\r\nHost: box7\r\n\r\n'
wait_for 60 "ZooKeeper's metrics" bash -c \
  "$(declare -f ask); grep -q 'zk_up{server=\"box7:2181\"} 1' <<<\"\$(ask 9141 \$'GET /metrics HTTP/1.1\r\n\r\n')\""
ask 9141 "$request" >"$WORK/metrics"
grep -q '^zk_up{server="box7:2182"} 0$' "$WORK/metrics" ||
  fail "the nonexistent server is not reported as down: $(grep up "$WORK/metrics")"
grep -q '^zk_server_state{server="box7:2181",state="leader"} 1$' "$WORK/metrics" ||
  fail "no state: $(cat "$WORK/metrics")"
grep -qE '^zk_znode_count\{server="box7:2181"\} [0-9]+$' "$WORK/metrics" ||
  fail "no count of nodes: $(cat "$WORK/metrics")"
figures=$(sed '1,/^\r$/d' "$WORK/metrics")
bad=$(grep -vE '^[a-z_A-Z0-9]+\{server="[^"]+"(,[a-z]+="[^"]+")?\} -?[0-9.eE+-]+$' <<<"$figures" || true)
[[ -z $bad ]] || fail "these lines are not valid samples: $bad"
names=$(cut -d '{' -f 1 <<<"$figures" | uniq | sort | uniq -d)
[[ -z $names ]] || fail "the samples of these metrics are not adjacent: $names"
(($(wc -l <<<"$figures") > 30)) || fail "only $(wc -l <<<"$figures") samples"
[[ $(ask 9141 $'GET / HTTP/1.1\r\n\r\n') == 'HTTP/1.0 404'* ]] || fail "an unknown path does not return 404"
[[ $(ask 9141 $'nonsense\r\n\r\n') == 'HTTP/1.0 404'* ]] || fail "a malformed request does not return 404"
log "$(wc -l <<<"$figures") samples"

log "zookeeper: the settings are in effect, and the gate lets a change through"
[[ $(ask 2181 ruok) == imok ]] || fail "ruok is not in the whitelist"
[[ $(ask 2181 envi) == *'not in the whitelist'* ]] || fail "envi is in the whitelist"
for line in maxClientCnxns=17 tickTime=1000; do
  grep -qx "$line" <<<"$(ask 2181 conf)" || fail "the configuration lacks $line: $(ask 2181 conf)"
done
sed -i 's/maxClientCnxns=17/maxClientCnxns=18/' "$WORK/tree/core/zookeeper.sh"
run_service zookeeper
assert_output 'replace (rolling)'
grep -qx maxClientCnxns=18 <<<"$(ask 2181 conf)" || fail "the changed setting is not in effect"
! "$docker" exec --env JAVA_TOOL_OPTIONS=-Dzookeeper.maxClientCnxns=5 zookeeper zookeeper-start 2>"$WORK/refused" ||
  fail "an ineffective JVM option is accepted"
grep -q 'has no effect' "$WORK/refused" || fail "$(cat "$WORK/refused")"

log "postgres.server: a user with its own database, settings, and container options"
run_service shop
query_shop() { # USER STATEMENT
  "$docker" exec --env PGPASSWORD="$password" --env PGDATABASE="Shop's \"orders\"" shop \
    psql --host 10.77.0.7 --port 5433 --username "$1" --no-psqlrc --quiet --tuples-only --no-align --command "$2"
}
[[ $(query_shop shop 'create table orders (id int); show is_superuser') == off ]] ||
  fail "the user is not the plain owner"
! query_shop postgres 'select 1' 2>/dev/null || fail "the user's password is also that of the superuser"
[[ $("$docker" exec shop psql --tuples-only --no-align --command 'show is_superuser') == on ]] ||
  fail "no local superuser"
settings=$(query_shop shop 'show max_connections; show jit; show shop.greeting; show shop.token')
[[ $settings == "$(printf '%s\n' 23 off "it's a \\ #" "$password")" ]] || fail "wrong settings: $settings"
[[ $(query_shop shop "select count(*) from pg_available_extensions where name = 'postgis'") == 0 ]] ||
  fail "the image has PostGIS"
# shellcheck disable=SC2016 # the container's shell expands these
"$docker" exec shop bash -exc '[[ $HOSTNAME == shop.box7 && -c /dev/zeros && $(</proc/1/oom_score_adj) == 123 ]]
  getent hosts gateway' >"$WORK/options" 2>&1 || fail "$(cat "$WORK/options")"
# On the cluster's network, resolv.conf names Docker's own DNS server, which forwards to the declared one.
ip address add 10.77.0.53/32 dev lo
start dns python3 -u -c 'import socket
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind(("10.77.0.53", 53))
while True: print(server.recv(512))'
is_forwarded() {
  "$docker" exec shop timeout 2 getent hosts forwarded.example.com || grep -q forwarded "$WORK/dns.log"
}
wait_for 30 "a query at the declared DNS server" is_forwarded
stop "$started"
grep -q 'ready to accept' <<<"$("$docker" logs shop 2>&1)" || fail "docker logs does not work with the syslog driver"

log "postgres: the password from the secret, PostGIS, and persistence"
run_service postgres
[[ $(query "$password" 'select 6 * 7') == 42 ]] || fail "PostgreSQL does not respond"
! query "not the password" 'select 1' >"$WORK/refused" 2>&1 || fail "PostgreSQL accepts a wrong password"
[[ $(query "$password" 'select st_area(st_makeenvelope(0, 0, 3, 4))') == 12 ]] || fail "PostGIS is missing"
[[ $(query "$password" 'show shared_buffers') == 64MB ]] || fail "SHARED_BUFFERS was not applied"
query "$password" "create table cows (name text); insert into cows values ('cow00007')"
users=$("$docker" top postgres -eo pid,uid | tail -n +2 | while read -r _ uid; do printf '%s\n' "$uid"; done | sort -u)
[[ $users == 5432 ]] || fail "it does not run as 5432: $users"
! "$docker" exec --user 5432:5432 postgres grep -aqF "$password" /proc/1/environ ||
  fail "the password is in the server's environment"
"$docker" exec --detach --env PGPASSWORD="$password" postgres psql --host 10.77.0.7 --username postgres \
  --command 'select pg_sleep(600)'
sleep 1
before=$SECONDS
"$docker" stop postgres >/dev/null
((SECONDS - before < 20)) || fail "stopping took $((SECONDS - before)) s with a client connected"
grep -q 'received fast shutdown request' <<<"$("$docker" logs postgres 2>&1)" ||
  fail "the stop signal did not cause a fast shutdown"
[[ $("$docker" inspect --format '{{.State.ExitCode}}' postgres) == 0 ]] || fail "it did not shut down cleanly"
"$docker" rm --force postgres >/dev/null
run_service postgres
[[ $(query "$password" 'select name from cows') == cow00007 ]] || fail "the data was lost with the container"
log "no database is created beside an existing one"
"$docker" rm --force postgres >/dev/null
mv /disk/data/postgres/{pgdata,older}
! (run_service postgres) >"$WORK/refused" 2>&1 || fail "an empty database was created"
grep -q 'already holds a database' <<<"$("$docker" logs postgres 2>&1)" || fail "$(<"$WORK/refused")"
"$docker" stop postgres >/dev/null
mv /disk/data/postgres/{older,pgdata}
log "a partially initialized database is discarded"
"$docker" rm --force postgres >/dev/null
mv /disk/data/postgres/pgdata /disk/data/postgres/.pgdata.new
rm /disk/data/postgres/.pgdata.new/PG_VERSION
run_service postgres
[[ $(query "$password" "select count(*) from pg_tables where tablename = 'cows'") == 0 ]] ||
  fail "a partial database is served"
printf '14\n' >/disk/data/postgres/pgdata/PG_VERSION
"$docker" restart postgres >/dev/null
wait_for 30 "the error about another version" bash -c \
  "grep -q 'was created by PostgreSQL 14, but this is version 1[57]' <<<\"\$($docker logs --tail 5 postgres 2>&1)\""

log "ruby: a program from the image, and one from a repository"
run_service work
wait_for 30 "the worker" bash -c "$(declare -f ask); ask 8080"
[[ $(ask 8080) == "--queue mails" ]] || fail "the worker responds with $(ask 8080)"
run_service fetched
wait_for 60 "the fetched worker" bash -c "$(declare -f ask); ask 8081"
[[ $(ask 8081) == "--queue bills" ]] || fail "the fetched worker responds with $(ask 8081)"
before=$SECONDS
"$docker" stop work fetched >/dev/null
((SECONDS - before < 10)) || fail "the stop signal does not reach the program"
