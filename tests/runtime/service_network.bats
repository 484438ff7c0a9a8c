#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# A service on the cluster's network: its host names, its firewall rules, and its surge container.
load service

names=$HERD_ROOT/var/lib/herd/hosts/web
mounted=$HERD_ROOT/var/lib/herd/mounted-hosts/web
rules=$HERD_ROOT/etc/herd/firewall/shop.web.rules
run_flags="--restart=always --network=herd-shop --network-alias=www --publish=10.0.0.1:80:8080/tcp
  --mount=type=bind,source=$mounted,target=/etc/hosts"
settings='networks=(default)
  more() { host_names=(db:host-gateway) host_name_groups=(ops); }
  restrictions() { restrict "$address" tcp 80 8080 cluster; }'

# Loading the rules takes many processes, and has its own tests.
without_loader='activate_firewall() { :; }; firewall_is_active() { :; }'

setup_file() {
  new_host
  add_images
  deploy "$run_flags web:1" "$settings; $without_loader"
  save_host deployed
}

setup() { restore_host deployed; }

@test "the first run writes the names and the rules" {
  assert_file "$names" '# Written by herdc.
127.0.0.1 localhost
::1 localhost ip6-localhost ip6-loopback
172.17.0.1 db
10.0.0.1 ops1
10.0.0.2 ops2
10.0.0.3 ops3'
  output=$(<"$rules")
  assert_output '@shop -A HERD-INPUT -d 10.0.0.1 -p tcp --dport 80 -s 10.0.0.2/31 -j RETURN' \
    '--ctstate DNAT --ctorigdst 10.0.0.1 --ctorigdstport 80 -j DROP' '! -i docker0 --dport 8080 -j DROP'

  run_bash service/network/names 'print_name_flags web'
  assert_equal "$(echo --add-host={db:172.17.0.1,ops1:10.0.0.1,ops2:10.0.0.2,ops3:10.0.0.3})" "${stdout//$'\n'/ }"
}

check_admitted() { # NETWORKS FLAG HOST_NETWORK_PORT MATCH
  run_bash service/network/network 'first_name=shop networks=($1) host_network_ports=($3); name_networks
    bridge_of() { REPLY=$1; }; admit_own_containers "$2"' "${@:1:3}"
  assert_equal "$4" "$(sed 's/^4 -A HERD-LOCAL //; s/ -j ACCEPT$//' <<<"$stdout" | paste -sd ,)"
}

@test "the containers of a host are admitted to the ports of its services" {
  each_row check_admitted <<'END'
    default               | --publish=10.0.0.1:80:8080/tcp |           | -i shop -d 10.0.0.1 -p tcp --dport 80
    default               | --publish=0.0.0.0:7-9:7-9/udp  |           | -i shop -p udp --dport 7:9
    own:a internal:b      | --publish=:80:80/tcp           |           | -i shop_own_a -p tcp --dport 80
    default               | --expose=80/tcp                |           |
                          | --network=host                 | 53-54/udp | -i shop -p udp --dport 53:54
END
}

@test "other hosts, and a lost network, need no restart" {
  echo 'hosts_of ops ops1 ops4 at 10.0.0.1 10.0.0.4' >"$GENERATED/hosts.conf"
  docker network disconnect herd-shop web
  web
  assert_log 'update in place' '/etc/hosts: -10.0.0.2 ops2, -10.0.0.3 ops3, +10.0.0.4 ops4' \
    'network herd-shop: none -> connected' \
    'allow_from: 80/tcp from 10.0.0.1/32 10.0.0.2/31 -> 80/tcp from 10.0.0.1/32 10.0.0.4/32' healthy
  assert_called 'docker network connect --alias=www herd-shop web'
  refute_called 'docker @(create|stop) *'
  refute_file "$rules.old"
  [[ $(<"$names") == *$'ops1\n10.0.0.4 ops4' ]]
}

@test "the container's own lines in /etc/hosts are no drift, and last until its next start" {
  assert_equal 700 "$(stat --format=%a "${mounted%/*}")"
  echo '10.9.9.9 own' >>"$mounted"
  web --status
  assert_status 0

  echo 'hosts_of ops ops1 ops4 at 10.0.0.1 10.0.0.4' >"$GENERATED/hosts.conf"
  web
  assert_file "$mounted" "$(<"$names")"$'\n10.9.9.9 own'
  [[ $(<"$names") == *$'ops1\n10.0.0.4 ops4' ]]

  docker stop web
  web
  assert_file "$mounted" "$(<"$names")"
}

@test "a container's change of one of herdc's lines in /etc/hosts is reported and reset" {
  local edit
  for edit in 's/^10.0.0.1 /10.6.6.6 /' '/^10.0.0.1 /d' d; do
    sed "$edit" "$names" >"$mounted"
    web --status
    assert_status 1
    web
    assert_output 'update in place' 'a line is missing or changed'
    assert_file "$mounted" "$(<"$names")"
  done
}

@test "an /etc/hosts that the container has filled is reported and reset" {
  truncate --size=1T "$mounted"
  web --status
  assert_status 1
  web
  assert_output 'update in place' 'over 65536 bytes are added'
  assert_file "$mounted" "$(<"$names")"
}

@test "rules that are not loaded are a difference" {
  write_service web "$run_flags web:1" "$settings"
  web --dry-run
  assert_log 'update in place' 'firewall: rules missing or changed -> loaded'
}

@test "a missing external network stops a replacement" {
  write_service web "$run_flags web:2" "$settings; networks+=(external:other)"
  web
  assert_status 2
  assert_output 'the external network other does not exist on this host'
  assert_untouched
}

@test "a surge container has its own ports, and stays until the update has ended" {
  write_service web "$run_flags web:2" "$settings; $without_loader"
  stub ss 'echo "LISTEN 0 1 0.0.0.0:61000 *:*"'
  on_docker --after 'start web.surge' 'put "$id.ip" 172.18.0.99'
  web --surge --json
  assert_web_report '"endpoints":["local:8080=172.18.0.99:8080","host:80=10.0.0.1:61001"]'
  assert_containers web:running:always:web:1 web.surge:running:no:web:2
  refute_called 'docker create * --network-alias=www * --restart=no *'
  [[ $(<"${rules/.rules/.surge.rules}") == *'--dport 61001 -j DROP'* ]]

  web --keep-surge
  assert_containers web.surge:running:no:web:2 web:running:always:web:2
  web --end-surge
  assert_containers web:running:always:web:2
  refute_file "${rules/.rules/.surge.rules}"
}

@test "a surge container that fails is removed, and an unchanged service gets none" {
  web --surge
  assert_status 0
  assert_untouched

  write_service web "$run_flags --env=FAKE=exit-1 web:2" "$settings; $without_loader"
  web --surge
  assert_status 1
  assert_output 'the new version of web is unhealthy (state: exited, exit code 1)'
  assert_containers web:running:always:web:1
}

@test "leaving removes the names, the rules and the unused network" {
  write_service web "$run_flags web:1" "$settings; $without_loader; hosts=(ops2) former_hosts=(ops1)"
  web --leave
  assert_status 0
  assert_called 'docker network rm herd-shop'
  refute_file "$rules"
  refute_file "$names"
}
