#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# The order in which the rules of the isolation come and go. light/isolation tests what the kernel does with them.
load service

rules=$HERD_ROOT/etc/herd/firewall
without_loader='activate_firewall() { :; }; firewall_is_active() { :; }'
plain="networks=(default); $without_loader"
isolated="is_isolated=yes; $plain"
run_flags='--restart=always --network=herd-shop'

# allow_web DESTINATION
allow_web() {
  write_file "$GENERATED/machines/ops/isolation.conf" 'isolation_mode=enforce' 'isolated_blocks=(10.0.0.0/30)' \
    'destination db:5432 tcp 5432:5432 container:db 10.0.0.2/32' 'link_of[db]=db' \
    'destination node:9100 tcp 9100:9100 local:10.0.0.0/31' 'link_of[node]=node' \
    'destination agent:80 tcp 80:80 local:10.0.0.2/32' \
    'client_hosts[web]=ops1' "client_access[web]=$1"
}

# prepare yes|'' [HOST=ADDRESS,...]...: runs the part of prepare.sh that switches the isolation on or off.
prepare() {
  run_bash prepare/isolation "$without_loader"'
    load_project; use_hosts_of ops; find_host; require_ownership; is_isolated=$1; prepare_isolation "${@:2}"' "$@"
  assert_status 0
}

open_ports() { cat "$rules"/shop.web.access.rules* | grep -oE 'dport [0-9]+' | sort -u | cut -c 7- | xargs; }

# Prints the single addresses that the host refuses, and those to which it lets a reference apply.
refused_addresses() { sed -n 's/.* -d \([^ /]*\) .*-DENY$/\1/p' "$rules/shop.isolation.host.rules" | xargs; }
opened_addresses() { sed -n 's/.* --ip-dst \([^ ]*\) .*/\1/p' "$rules/shop.isolation.host.rules" | xargs; }

setup_file() {
  new_host
  add_images
  allow_web db:5432
  deploy "$run_flags web:1" "$plain"
  prepare yes
  save_host switching
  deploy "$run_flags --label=isolated=true web:1" "$isolated"
  save_host isolated
}

setup() { restore_host isolated; }

@test "a container from before the isolation suspends it until it is replaced" {
  refute_file "$rules/shop.web.exempt.rules"
  restore_host switching
  write_service web "$run_flags --env=FAKE=no-start web:2" "$isolated"
  web
  assert_status 1
  [[ -e $rules/shop.web.exempt.rules ]]
}

@test "a rollback to a release without isolation suspends it too, and switching it off ends that" {
  deploy "$run_flags web:1" "$plain"
  [[ -e $rules/shop.web.exempt.rules ]]
  refute_file "$rules/shop.web.access.rules"
  prepare ''
  refute_file "$rules/shop.web.exempt.rules"
  refute_file "$rules/shop.isolation.host.rules"
}

@test "the host grants new access at once, and the service gives up the previous one after its update" {
  allow_web node:9100
  prepare yes
  assert_equal '5432 9100' "$(open_ports)"
  web
  assert_log 'update in place' 'isolation: rules missing or changed -> loaded' healthy
  assert_equal 9100 "$(open_ports)"
}

@test "several networks need Docker 25, and an external one gets no MAC address" {
  docker network create lan
  write_service web "$run_flags --network-alias=www web:2" "$isolated; networks+=(own:back external:lan)"
  docker fake info ServerVersion 20.10.24
  web
  assert_status 2
  assert_output 'needs Docker 25, but this host has 20.10.24'
  assert_untouched
  web --print
  assert_output '--network=name=lan,alias=www' ':00:00,alias=www'
  refute_output 'network connect'
}

@test "a client that cannot pass the MAC address to the engine is refused, until the engine is as new" {
  docker fake info ClientVersion 29.5.2
  docker stop web
  web
  assert_status 0 # an existing container has its address
  web --exec --rm -- true
  assert_output 'cannot pass'
  write_service web "$run_flags web:2" "$isolated"
  web
  assert_status 2
  assert_output 'the Docker client 29.5.2 cannot pass to the engine 20.10.24'
  assert_untouched

  docker fake info ServerVersion 25.0.0
  web
  assert_status 0
}

@test "such a client does not run a gate either" {
  write_service web "$run_flags --label=isolated=true web:1" "$isolated; gate=(gate) gate_image=web:1"
  docker fake info ClientVersion 29.5.2
  web --break-lock
  assert_output 'cannot pass'
  refute_called 'docker run *'
}

@test "the status names each recorded connection, and does not fail" {
  table=$(grep -o 'herd-[0-9a-f]*-tcp' "$rules/shop.web.access.rules")
  write_file "$HERD_ROOT/proc/net/ipt_hashlimit/$table" '9 0.0.0.0:0->'{10.0.0.1:9100,10.0.0.3:22,172.18.0.9:80}' 1 1 1'
  web --status
  assert_status 0
  assert_output 'connection node:9100: links = [node]' 'connection 10.0.0.3:22: host_links = [22]' \
    'connection 172.18.0.9:80: no service has this address'
}

@test "the status prints the line that allows a link-local or a reported address" {
  prepare yes ops2=10.1.0.2
  table=$(grep -o 'herd-[0-9a-f]*-tcp' "$rules/shop.web.access.rules")
  write_file "$HERD_ROOT/proc/net/ipt_hashlimit/$table" '9 0.0.0.0:0->'{169.254.169.254:80,10.1.0.2:22}' 1 1 1'
  web --status
  assert_output 'host_links = ["169.254.169.254:80"]' 'host_links = ["10.1.0.2:22"]'
}

@test "a host keeps the addresses of another one until that reports again, or leaves" {
  prepare yes
  assert_output 'manual step: pass --addresses=HOST=ADDRESS,... for ops2 ops3,'
  prepare yes ops1=10.1.0.1 ops2=10.0.0.2,10.1.0.2,2001:db8::2 ops3=10.1.0.3
  assert_equal '10.1.0.2 10.1.0.3 2001:db8::2' "$(refused_addresses)"
  prepare yes
  assert_equal '' "$output"
  prepare yes ops2=10.0.0.2
  assert_equal 10.1.0.3 "$(refused_addresses)"
  echo 'hosts_of ops ops1 ops2 at 10.0.0.1 10.0.0.2' >"$GENERATED/hosts.conf"
  prepare yes
  assert_equal '' "$(refused_addresses)"
}

@test "a host can report only single unicast addresses, and only a limited number" {
  local -a invalid=(0.0.0.0/0 10.1.0.0/16 '10.1.0.2 -j ACCEPT' '*' '$(false)' cafe 010.1.0.2 10.1.0.256 10.1.2 127.0.0.1
    169.254.169.254 224.0.0.1 :: fe80::1 2001::1::2 2001:1:2 2001:::1 2001:1:2:3:4:5:6:7:8 2001:1:2:3::4:5:6:7)
  prepare yes "ops2=$(printf %s, "${invalid[@]}")10.1.0.9,fd00:1:2:3:4:5:6:7"
  assert_equal '10.1.0.9 fd00:1:2:3:4:5:6:7' "$(refused_addresses)"
  prepare yes "ops2=$(printf 'fd00::%s,' {1..300})"
  assert_output 'examine ops2, which reports more than 256 addresses'
  assert_equal 256 "$(refused_addresses | wc -w)"
}

@test "a reference to a host does not open an address that another one reports too" {
  prepare yes ops2=10.1.0.2,10.1.0.3 ops3=10.1.0.3,10.1.0.4
  assert_equal 10.1.0.2 "$(opened_addresses)"
}

@test "the name servers of the host and of Docker need no reference" {
  write_file "$HERD_ROOT/etc/resolv.conf" 'nameserver 127.0.0.53'
  write_file "$HERD_ROOT/run/systemd/resolve/resolv.conf" 'nameserver 10.0.0.2' '# nameserver 10.0.0.3'
  write_file "$HERD_ROOT/etc/docker/daemon.json" '{ "dns": [' '"9.9.9.9", "fd00::53" ], "dns-search": ["a"] }'
  prepare yes
  servers=$(sed -n 's/.*mangle.* udp .*--ctorigdst \([^ ]*\) .*/\1/p' "$rules/shop.isolation.host.rules" | xargs)
  assert_equal '169.254.0.0/16 10.0.0.2 9.9.9.9 fd00::53' "$servers"
}

@test "a service cannot have the MAC addresses of another one on its host" {
  cp "$rules/shop.web.access.rules" "$rules/blog.wiki.access.rules"
  write_service web "$run_flags web:2" "$isolated"
  web
  assert_status 2
  assert_output 'cannot distinguish web from blog.wiki'
  assert_untouched
}

@test "a renamed deployment compares the MAC addresses that its first name gives" {
  run_bash prepare/isolation 'first_name=shop deployment=store; client_hosts=([app21659]=ops1 [app32314]=ops2)
    require_distinct_identities'
  assert_status 2
  assert_output 'cannot distinguish app'
}

# guard_db CLIENT: leaves the isolation off, and makes db a server without authentication.
guard_db() {
  write_file "$GENERATED/machines/ops/isolation.conf" 'isolation_mode=off' 'guarded+=(db:5432)' \
    'destination db:5432 tcp 5432:5432 10.0.0.2/32' "client_hosts[$1]=ops1" "client_access[$1]=db:5432"
}

@test "without the isolation, only a running client of a guarded server suspends the rules" {
  guard_db other
  prepare yes
  deploy "$run_flags web:1" "$plain"
  refute_file "$rules/shop.web.exempt.rules"
  refute_file "$rules/shop.web.access.rules"

  prepare ''
  refute_file "$rules/shop.isolation.host.rules"
  guard_db web
  prepare yes
  [[ -e $rules/shop.web.exempt.rules ]]
  guard_db other
  prepare yes
  refute_file "$rules/shop.web.exempt.rules"
}

@test "a container that may await its adoption suspends the guard on all bridges" {
  guard_db new
  prepare yes
  refute_file "$rules/shop.new.exempt.rules"
  prepare ''
  docker create --name=by-hand web:1
  docker start by-hand
  prepare yes
  grep -q -- '-API -j RETURN' "$rules/shop.new.exempt.rules"
}
