#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The checks of a proxy, and the draining of servers and hosts.
load harness
load deploy

NEXT_TABLE=$WORK/haproxy/lb.routes
DRAINED=$HERD_ROOT/run/herd/shop.drained

setup() {
  new_locked_host
  mkdir -p "$STATE/data/lb"
  write_table "$TABLE" plain
}

# start_proxy [SETTINGS]: resets the fake and the time. SETTINGS is Bash text with the arguments of set_haproxy.
start_proxy() {
  use_fake_haproxy
  echo '1000.00 0.00' >"$HERD_ROOT/proc/uptime"
  eval "set_haproxy 'servers=web/ops1 web/ops2' ${1-}"
}

# assert_changes [COMMAND;...]: these are all commands that have changed the proxy, without `set server `.
assert_changes() {
  local line changes=''
  while read -r line; do
    [[ $line == 'haproxy '* && $line != *' show '* ]] || continue
    line=${line#haproxy }
    changes+="; ${line#set server }"
  done <"$FAKE/calls"
  assert_equal "${1-}" "${changes#; }"
}

# Makes each pause last 100 s, so that the real time that a test takes does not matter.
use_long_pauses() {
  stub sleep 'SECONDS=$((SECONDS + 100)); echo "$((1000 + SECONDS / 100 * 100)).00 0.00" >"$HERD_ROOT/proc/uptime"'
}

# assert_waited SECONDS
assert_waited() { assert_file "$HERD_ROOT/proc/uptime" "$((1000 + $1)).00 0.00"; }

@test "routes without a healthy server" {
  start_proxy
  set_haproxy "servers=$(echo {one_up,drained,failing,checking,unchecked}/{a,b} slots/a.task1)" \
    {one_up,drained,failing,checking,unchecked}/a.health=DOWN \
    drained/b.admin=maint failing/b.check=L7STS 'checking/b.check=* L7OK' 'unchecked/b.health=no check' \
    slots/a.task1.check=
  deploy routes lb
  assert_report routes lb '"notes":["drained","failing","slots"]'

  write_file "$STATE/data/lb/drained" ops3 '"forged"'
  start_proxy
  use_long_pauses
  write_table "$TABLE" raw-timing
  deploy routes lb 900 web # the direct check fails, so this waits for the longest interval between checks
  assert_report routes lb '"drained":["ops3"]'
  assert_waited 200
  write_table "$TABLE" slow
  start_proxy
  deploy routes lb 900 web
  assert_waited 200
  start_proxy "web/ops1.health=DOWN 'web/ops2.check=* L7OK'" # this result is from before the reload
  deploy routes lb 60 web
  assert_waited 200 # once for the interval, and once for a settled result

  start_proxy state=deaf
  deploy routes lb
  assert_equal 0 "$status$stdout"
}

# assert_requests COUNT: the last run has started that many clients of the proxy, and has asked Docker only once.
assert_requests() {
  assert_equal "$1" "$(calls 'ask_proxy *' | wc -l)"
  assert_equal 'docker container inspect' "$(calls 'docker *' | cut -d ' ' -f 1-3)"
}

check_confirmation() { # ROUTE SETTINGS SECONDS
  write_table "$TABLE" "$1"
  start_proxy "response=200 $2"
  deploy routes lb 60 web
  assert_waited "$3"
}

@test "routes are checked at once, unless only HAProxy can send their checks" {
  use_long_pauses
  each_row check_confirmation <<'END'
    plain        | response=404                              | 0
    raw-shutdown |                                           | 0
    raw-timing   |                                           | 0
    raw-cookie   |                                           | 0
    rise         |                                           | 100
    tls          |                                           | 100
    http2        |                                           | 100
    spaced-host  |                                           | 100
    raw-rise     |                                           | 100
    raw-option   |                                           | 100
    raw-server   |                                           | 100
    raw-expect   |                                           | 100
    plain        | response=500                              | 100
    plain        | servers=web/ops1 'web/ops1.address=-K:80' | 100
END

  write_table "$TABLE" plain connection=db
  start_proxy "response=200 'servers=web/ops1 web/ops2 db/ops1' web/ops1.admin=maint web/ops2.address=10.0.0.2:80"
  deploy routes lb 60 web db
  assert_equal 'send_checks 10.0.0.2:80 /up web 200-299,404 10.0.0.1:80' "$(calls 'send_checks *')"
  assert_requests 2
  refute_called 'sleep *'
}

check_down_server() { # SETTINGS ROUTE FAILED_CHECK
  start_proxy "$1"
  write_table "$TABLE" "$2"
  run_bash proxy/outcomes 'start_reports; check_routes lb'
  assert_equal "$3" "$(cut -d '"' -f 12,16 --output-delimiter=' ' <<<"$stdout")"
}

@test "a server that is down fails a check, unless that is by design" {
  use_long_pauses
  each_row check_down_server <<'END'
    web/ops2.health=UP                        | plain        |
    web/ops2.health=DOWN                      | plain        | server web/ops2
    web/ops1.health=DOWN web/ops2.health=DOWN | plain        | route web
    web/ops2.health=DOWN web/ops2.check=L7OK  | plain        |
    web/ops2.health=DOWN web/ops2.admin=maint | plain        |
    web/ops2.health=DOWN web/ops2.admin=drain | plain        |
    web/ops2.health=DOWN web/ops1.admin=drain | plain        | route web
    web/ops2.health=DOWN                      | leader       |
    web/ops2.health=DOWN                      | raw-shutdown | server web/ops2
    web/ops2.health=DOWN                      | raw-expect   | server web/ops2
END
  stub sleep 'SECONDS=$((SECONDS + 100)); echo "ha[state]=deaf" >>"$FAKE/haproxy"'
  run_bash proxy/outcomes 'start_reports; check_routes lb' # the last row has left its proxy and its table
  assert_output 'its runtime API does not respond'
}

check_hostile_proxy() { # PREPARATION TEXT
  rm -rf "$STATE/data/lb/drained"
  start_proxy
  eval "$1"
  run_bash proxy/outcomes 'start_reports; check_routes lb'
  assert_report_has check lb '"name":"route","failed":true'
  assert_output "$2"
  refute_output private
}

@test "a proxy that blocks or floods a probe fails its check" {
  write_file "$HERD_ROOT/etc/file" private
  stub sleep 'SECONDS=$((SECONDS + 60))'
  each_row check_hostile_proxy <<'END'
    mkfifo "$STATE/data/lb/drained"                      | is not a list of hosts
    ln -s "$HERD_ROOT/etc/file" "$STATE/data/lb/drained" | is not a list of hosts
    truncate --size=1G "$STATE/data/lb/drained"          | is not a list of hosts
    set_haproxy state=deaf                               | its runtime API does not respond
END
  mkdir "$STATE/data/lb/drained"
  run_bash proxy/maintenance 'write_excluded_hosts lb ops2'
  assert_file "$STATE/data/lb/drained" ops2
}

check_reload() { # NEXT_ROUTE ACCEPTS OPTION STATUS [SETTINGS]
  start_proxy "web/ops2.health=DOWN web/ops2.address=10.0.0.2:80 ${5-}"
  write_table "$RELEASES/R/haproxy/lb.routes" "$1"
  stub xargs "[[ $2 == yes ]] && tr ' ' '\n'"
  deploy update R lb "$3"
  assert_status "$4"
  if (($4 == 3)); then
    assert_report_has service lb '"waiting":"route web of proxy lb keeps its servers, because no new one accepts'
    refute_called reloaded
  fi
}

@test "a reload must not move a working route to servers that refuse connections" {
  write_file "$OWNER/services/lb"
  write_file "$RELEASES/R/core/lb.sh" 'log_call reloaded'
  mkdir "$RELEASES/services"
  each_row check_reload <<'END'
    plain      | no  | --wait=1              | 0
    next-port  | no  | --wait=1              | 3
    plain      | no  | --wait=1              | 3 | web/ops1.address=10.0.0.7:80
    raw-server | no  | --wait=1              | 3 | servers=web/ops3 web/ops3.address=10.0.0.3:80
    next-port  | no  | --wait=1              | 0 | web/ops1.health=DOWN
    next-port  | yes | --wait=1              | 0 | response=200
    next-port  | no  | --skip-route-check=lb | 0
    next-port  | no  | --skip-gate=lb        | 3
    private    | no  | --wait=1              | 0
    dns-name   | no  | --wait=1              | 3
    dns-name   | yes | --wait=1              | 0
    dns-name   | no  | --wait=1              | 0 | servers=web/api.example.net:80
END
}

check_new_servers() { # NEXT_ROUTE RESPONSE STATUS [CHECKED_ADDRESS]
  start_proxy "web/ops1.address=10.0.0.7:80 web/ops2.address=10.0.0.8:80 response=$2"
  write_table "$WORK/lb.routes" "$1"
  stub xargs "tr ' ' '\n' | tail -n 1"
  run_bash proxy/health 'start_reports; require_new_servers lb "$1"' "$WORK/lb.routes"
  assert_status "$3"
  assert_equal "${4-}" "$(calls 'send_checks *' | cut -d ' ' -f 2)"
  if (($3 == 3)); then
    assert_output 'no new one passes its health check'
  fi
}

@test "a reload must not move a working route to servers that fail its health check" {
  each_row check_new_servers <<'END'
    plain      | 503 | 3 | 10.0.0.2:80
    plain      | 404 | 0 | 10.0.0.2:80
    check-port | 404 | 3 | 10.0.0.2:81
    connection | 503 | 0
    http2      | 503 | 0
END
}

check_hand_over() { # SETTINGS STATUS
  start_proxy "$1"
  deploy hand_over 5 lb
  assert_status "$2"
}

@test "hand-over and certificates" {
  each_row check_hand_over <<'END'
    exec.haproxy-start=2   | 1
    exec.haproxy-start=127 | 0
    state=exited           | 0
END
  start_proxy "'exec.haproxy-certificates=0 a has expired\nb is missing'"
  deploy certificates lb 0
  assert_report_has check lb '"summary":"a has expired"'
  assert_report_has check lb '"summary":"b is missing"'
  start_proxy "'exec.haproxy-certificates=0 certificate a expires on Monday'"
  deploy certificates lb 0
  assert_report_has check lb '"is_forecast":true'
  start_proxy exec.haproxy-certificates=124
  deploy certificates lb 0
  assert_report_has check lb 'cannot be examined'
}

check_drain() { # SETTINGS STATUS CHANGES [TEXT]
  rm -rf "$DRAINED"*
  start_proxy "$1"
  deploy drain ops2 lb/web/ops1
  assert_status "$2"
  assert_changes "${3#none}"
  assert_output "${4-}"
}

@test "which servers are drained" {
  each_row check_drain <<'END'
    web/ops2.health=DOWN                      | 3 | none | "waiting":"ops2 fails the health check of route web of proxy
    web/ops2.health=DOWN web/ops1.health=DOWN | 0 | web/ops1 state drain
    web/ops2.admin=maint                      | 0 | none
    web/ops1.admin=maint                      | 0 | none
    'servers=web/local web/ops2'              | 0 | web/local state drain; web/local state maint
    state=exited                              | 0 | none
    state=deaf                                | 1 | none | cannot reach the runtime API of proxy lb
END
  stub sleep 'SECONDS=$((SECONDS + 30))'
  check_drain web/ops1.busy=99 0 'web/ops1 state drain; web/ops1 state maint' 'from route web of proxy lb after 30 s'
  check_drain 'web/ops1.busy=99 web/ops1.health=DOWN' 0 'web/ops1 state drain'
  refute_called 'sleep *' # its requests only hang
  : >"$FAKE/stubs"
  write_table "$TABLE" sticky
  check_drain web/ops1.busy=2 0 'web/ops1 state maint; web/ops1 state maint'
  assert_waited 2
  write_table "$TABLE" raw-cookie
  check_drain '' 0 'web/ops1 state maint; web/ops1 state maint'
}

@test "a drained server returns by itself if the caller does not" {
  start_proxy
  deploy drain '' lb/web/ops1
  [[ -e $DRAINED.lease ]] || fail "the drain has no lease"
  run_bash 'common/project proxy/drain_lease' 'set_project shop shop::ID; locate_drain_files; start_drain_lease 1'
  assert_status 0
  for _ in {1..300}; do
    [[ -e $DRAINED.lease ]] || break
    /bin/sleep 0.1
  done
  assert_changes 'web/ops1 state drain; web/ops1 health down; web/ops1 state ready'
  refute_file "$DRAINED"
  assert_file "$DRAINED.watched" lb/web/ops1

  deploy drain '' lb/web/ops1
  deploy resume 0
  refute_file "$DRAINED.lease"
}

check_drain_time() { # PRESENT NEXT SETTINGS SECONDS
  rm -rf "$DRAINED"*
  write_table "$TABLE" "${1:-connection}"
  write_table "$NEXT_TABLE" "${2:-connection}"
  start_proxy "$3"
  deploy drain '' lb/web/ops1
  assert_status 0
  assert_waited "$4"
}

@test "a request may take as long as its route allows, also one from before a reload" {
  use_long_pauses
  each_row check_drain_time <<'END'
          |       | web/ops1.busy=200                   | 100
    drain |       | web/ops1.busy=200                   | 200
          | drain | web/ops1.busy=200                   | 200
    drain |       | 'workers=9 8' web/ops1.old_busy=200 | 200
          |       | servers=web/ops1 web/ops1.busy=200  | 0
    drain |       | servers=web/ops1 web/ops1.busy=200  | 200
END
}

check_resume() { # LIST SETTINGS STATUS CHANGES
  write_file "$DRAINED${1#drained}" lb/web/ops1
  start_proxy "$2"
  deploy resume 0
  assert_status "$3"
  assert_changes "${4#none}"
  refute_file "$DRAINED${1#drained}"
}

@test "a server returns after a new check, or after the timeout" {
  start_proxy
  deploy drain ops2 lb/web/ops1
  assert_changes 'web/ops1 state drain; web/ops1 state maint' # no check may reach the container that is removed next
  deploy resume 60 updated
  assert_status 0
  assert_changes 'web/ops1 state drain; web/ops1 health down; web/ops1 state ready'
  assert_waited 1

  each_row check_resume <<'END'
    drained         | web/ops1.health=DOWN       | 1 | web/ops1 state ready
    drained         | 'web/ops1.health=DOWN 1/2' | 0 | web/ops1 state ready
    drained         | state=deaf                 | 1 | none
    drained         | state=exited               | 0 | none
    drained.watched | 'web/ops1.health=UP 2/3'   | 1 | none
END

  write_file "$DRAINED" lb/web/ops2 # left by an interrupted deployment
  start_proxy 'web/ops2.admin=drain'
  deploy drain '' lb/web/ops1
  assert_changes 'web/ops2 state ready; web/ops1 state drain; web/ops1 state maint'
}

@test "a server returns as soon as it passes its check" {
  start_proxy "response=200"
  deploy drain ops2 lb/web/ops1
  assert_requests 5
  save_host drained
  deploy resume 60 updated
  assert_changes 'web/ops1 state drain; web/ops1 health down; web/ops1 health up; web/ops1 state ready'
  assert_requests 4
  refute_called 'sleep *'

  restore_host drained
  set_haproxy 'web/ops1.check=* L7OK' # this check may still fail
  deploy resume 60 updated
  assert_changes 'web/ops1 state drain; web/ops1 health down; web/ops1 state ready'
  assert_waited 1
}

@test "the check of a private port goes to the new container, before HAProxy has resolved its name" {
  write_table "$TABLE" private
  start_proxy "'servers=web/local web/ops2' response=200 'exec.getent=0 172.18.0.5 STREAM web'"
  deploy drain '' lb/web/ops1
  deploy resume 60 updated
  assert_equal 'haproxy set server web/local addr 172.18.0.5 port 83' "$(calls 'haproxy set server *' | head -n 1)"
}

@test "a running proxy receives a new password for Marathon, and may refuse it" {
  write_file "$WORK/secrets/login" user:new
  start_proxy exec.haproxy-start=0
  deploy give_login lb login
  assert_called 'docker exec --interactive lb haproxy-start login'
  refute_output 'has not accepted'

  start_proxy exec.haproxy-start=127
  deploy give_login lb login
  assert_status 0
  assert_output 'has not accepted the new password'
}

check_next_route() { # ROUTE SETTINGS STATUS CALL
  write_table "$NEXT_TABLE" "$1"
  start_proxy "$2"
  deploy drain '' lb/web/ops1
  deploy resume 0
  assert_status "$3"
  assert_called "$4"
  refute_file "$FAKE/ran"
}

@test "the next check of a route uses its port and its protocol" {
  each_row check_next_route <<'END'
    check-port | response=200                            | 0 | send_checks 10.0.0.1:81 /up web 200
    connection |                                         | 0 | send_checks 10.0.0.1:80
    tls        | 'exec.curl=0 200'                       | 0 | docker exec lb curl * https://10.0.0.1:80/up
    http2      | 'exec.curl=0 200'                       | 0 | * --http2-prior-knowledge http://10.0.0.1:82/up
    http2      | 'exec.curl=28 200'                      | 1 | docker exec lb curl *
    http2      | 'exec.curl=0 200\n200'                  | 1 | docker exec lb curl *
    http2      | 'exec.curl=0 200+status[$(>$FAKE/ran)]' | 1 | docker exec lb curl *
END
  write_table "$NEXT_TABLE" private
  start_proxy "'servers=web/local web/ops2' response=200 'exec.getent=0 172.18.0.5 STREAM web'"
  deploy drain '' lb/web/ops1
  deploy resume 0
  assert_called 'send_checks 172.18.0.5:83 /up web 200'
  assert_called 'haproxy set server web/local addr 172.18.0.5 port 83'
}

@test "an update that changes the port" {
  write_table "$NEXT_TABLE" next-port
  start_proxy "web/ops2.health=DOWN response=404 'servers=web/ops1 web/ops2 web/ops3'"
  deploy drain ops2 lb/web/ops1 # ops2 has been updated, and only waits for the proxy
  assert_status 0
  save_host drained
  deploy resume 0
  assert_called 'send_checks 10.0.0.1:81 /up web 200-299,404'
  assert_changes 'web/ops1 addr 10.0.0.1 port 81; disable health web/ops1; web/ops1 health up; web/ops1 state ready'
  deploy restore_routes lb/web/ops1
  assert_changes 'web/ops1 addr 10.0.0.1 port 80; enable health web/ops1'

  restore_host drained
  set_haproxy response=300
  deploy resume 0
  assert_status 1
  assert_output 'ops1 fails the new health check of route web of proxy lb at 10.0.0.1:81'
  assert_changes 'web/ops1 state ready'

  restore_host drained
  set_haproxy response=404
  deploy resume 2 failed
  assert_changes 'web/ops1 state drain; web/ops1 health down; web/ops1 health up; web/ops1 state ready'
  refute_called 'send_checks *:81 *'

  restore_host drained
  set_haproxy 'web/ops1.check=* L4CON' # the previous check is running, and ends during the first pause
  stub sleep 'log_call haproxy the check ends; echo "ha[web/ops1.check]=L7STS" >>"$FAKE/haproxy"'
  deploy resume 60
  assert_changes \
    'web/ops1 addr 10.0.0.1 port 81; disable health web/ops1; the check ends; web/ops1 health up; web/ops1 state ready'
}

@test "the server of a route that moves to the updated service stays with its present one" {
  write_table "$NEXT_TABLE" wiki
  start_proxy
  deploy drain '' lb/web/ops1
  assert_status 0
  assert_changes
  deploy resume 0 updated
  assert_changes

  write_table "$NEXT_TABLE" shared
  deploy drain '' lb/web/ops1
  assert_changes 'web/ops1 state drain; web/ops1 state maint'
}

@test "a surge container takes the requests of the only server" {
  local surge=web/ops1.surge
  start_proxy "servers=web/ops1 response=500"
  deploy drain --wait=0 '' lb/web/ops1=local:80=172.18.0.9:80,host:80=10.0.0.1:3080
  assert_status 1
  assert_output 'the new version fails the health check of route web of proxy lb; the existing container was not'
  assert_changes ''

  set_haproxy response=200
  deploy drain --wait=0 '' lb/web/ops1=local:80=172.18.0.9:80,host:80=10.0.0.1:3080
  local added="add server $surge 10.0.0.1:3080; $surge addr 10.0.0.1 port 3080; $surge state ready"
  assert_changes "$added; web/ops1 state drain; web/ops1 state maint"
  assert_requests 6
  deploy resume 60 updated
  local returned='web/ops1 state drain; web/ops1 health down; web/ops1 health up; web/ops1 state ready'
  assert_changes "$returned; $surge state maint; del server $surge"
  assert_requests 8
}

check_surge_options() { # ROUTE SERVER PORT OPTIONS
  rm -rf "$DRAINED"*
  write_table "$TABLE" "$1"
  start_proxy "servers=web/$2 'exec.curl=0 200'"
  deploy drain '' "lb/web/$2=host:$3=10.0.0.1:3080"
  assert_called "haproxy add server web/$2.surge 10.0.0.1:3080 $4"
}

@test "the server of a surge container makes the same connections as the one that it replaces" {
  each_row check_surge_options <<'END'
    shared | web.http:ops1 | 80 | weight 1
    tls    | ops1          | 80 | ssl verify none sni str(web)
    http2  | ops1          | 82 | proto h2
END
}

@test "draining a host spares leaders, private ports and the last healthy server" {
  write_table "$TABLE" plain leader=db private=own shared=last
  start_proxy "'servers=web/ops1 web/ops2 db/ops1 db/ops2 own/local own/b last/web.http:ops2'"
  deploy exclude 60 lb '' ops2 local
  assert_changes 'web/ops2 state maint'
  assert_report routes lb '"notes":["route last of proxy lb still uses ops2, because it has no other healthy server"]'
  assert_file "$STATE/data/lb/drained" $'ops2\nlocal'

  deploy exclude 60 lb ''
  assert_status 0
  assert_changes 'web/ops2 state drain; web/ops2 health down; web/ops2 state ready'
  assert_file "$STATE/data/lb/drained" ''

  deploy mark temporary
  assert_file "$OWNER/drained" temporary
  deploy mark drained
  deploy mark temporary
  assert_file "$OWNER/drained" ''
  deploy mark serving
  refute_file "$OWNER/drained"
}

@test "raw lines do not keep a host from being drained" {
  write_table "$TABLE" raw-shutdown raw-server=more
  start_proxy "'servers=web/ops1 web/ops2 more/ops1 more/ops3'"
  deploy exclude 60 lb '' ops2 ops3
  assert_status 0
  assert_changes 'web/ops2 state maint; more/ops3 state maint'

  set_haproxy state=deaf
  deploy exclude 60 lb ''
  assert_output 'cannot reach the runtime API of proxy lb'
  rm "$TABLE"
  deploy exclude 60 lb '' ops2
  assert_status 1
  assert_output 'the route table of proxy lb is missing'
}

@test "a drained host releases the virtual address, and accepts connections again in any case" {
  local rule='PREROUTING --table mangle --destination 10.0.0.9 --protocol tcp --syn --jump DROP'
  local rules="iptables --wait --insert $rule"$'\n'"iptables --wait --delete $rule"
  start_proxy
  stub sleep 'SECONDS=$((SECONDS + 15))'
  stub ip '[[ -e $FAKE/released ]] || echo "2: eth0 inet 10.0.0.9/32"'
  deploy exclude 60 lb 10.0.0.9 ops1
  assert_status 1
  assert_output 'this host still holds 10.0.0.9; deploy lb-address first'
  assert_equal "$rules" "$(calls 'iptables *')"

  rm "$STATE/data/lb/drained"
  on_docker 'exec lb-address keepalived-start check' 'cp "$HERD_ROOT/var/lib/herd/data/lb/drained" "$FAKE/released"'
  deploy exclude 60 lb 10.0.0.9 ops1
  assert_status 0
  assert_file "$FAKE/released" ops1
  assert_called 'docker exec lb /bin/sh -c kill -s USR2 1'
  assert_equal "$rules" "$(calls 'iptables *')"
}
