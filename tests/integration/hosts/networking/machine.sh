#!/usr/bin/env bash
# Runs on the virtual host of networking.sh.
set -euo pipefail
WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM

source=$WORK/project/cluster.herd
core=$WORK/project/generated/net/core

compile() { "$WORK/herdc" build "$source" >"$WORK/out" 2>&1 || fail "$(<"$WORK/out")"; }
edit() { # OLD NEW
  local text
  text=$(<"$source")
  [[ $text == *"$1"* ]] || fail "cannot edit the source: \`$1\` not found"
  printf '%s\n' "${text/"$1"/"$2"}" >"$source"
  compile
}

# expect_core STATUS STRING SCRIPT OPTION…: the script must exit with STATUS and print STRING.
expect_core() {
  expect "$1" "$core/$3.sh" "${@:4}"
  assert_output "$2"
}

# answer CLIENT HOST PORT: prints what CLIENT, a namespace or a container, receives from a port.
answer() {
  local -a enter=("$docker" exec "$1")
  if [[ -e /run/netns/$1 ]]; then
    enter=(nsenter "--net=/run/netns/$1")
  fi
  # shellcheck disable=SC2016 # the inner shell expands these
  "${enter[@]}" timeout "${patience:-10}" bash -c 'cat <"/dev/tcp/$1/$2"' - "$2" "$3" 2>/dev/null || true
}
reaches() { [[ $(answer "${@:1:3}") == "$4" ]] || fail "$1 does not receive \`$4\` from $2:$3"; }
blocked() { [[ -z $(patience=1 answer "$@") ]] || fail "$1 can connect to $2:$3"; }

instances() { "$docker" inspect --format '{{.Id}} {{.State.StartedAt}}' "$@"; }
address_of() { "$docker" inspect --format "{{(index .NetworkSettings.Networks \"$2\").IPAddress}}" "$1"; }

# neighbor NAME NUMBER: creates a machine on the LAN that routes everything through this host.
neighbor() {
  ip netns add "$1"
  ip link add "$1" master lan up type veth peer name eth0 netns "$1"
  nsenter "--net=/run/netns/$1" sh -ec "ip address add 10.80.0.$2/24 dev eth0; ip address add fd80::$2/64 dev eth0 nodad
    ip link set eth0 up; ip route add default via 10.80.0.1"
}

start_docker() {
  start dockerd dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
  dockerd=$started
  wait_for 60 "dockerd" "$docker" version
}

ip link add lan up type bridge
ip address add 10.80.0.1/24 dev lan
ip address add fd80::1/64 dev lan nodad
neighbor box2 2
neighbor stranger 99
# shellcheck disable=SC2016 # Perl expands it
start far nsenter --net=/run/netns/box2 perl -MIO::Socket::INET -e \
  '$s = IO::Socket::INET->new(LocalPort => 6379, Listen => 9); print { $s->accept } "far" while 1'
echo 1 >/proc/sys/net/ipv4/ip_forward # Docker then leaves the policy of FORWARD at ACCEPT
start_docker
trap '"$docker" ps --all --quiet | xargs -r "$docker" rm --force >/dev/null || true; stop "$dockerd"' EXIT
compile
"$docker" import "$(<"$WORK/debian")" "$(script_image "$core/web.sh")" >/dev/null
expect_core 0 "web: healthy" box-up
expect_core 0 "web: keep" box-up --dry-run
[[ $(<"$WORK/out") != *update* ]] || fail "a second run would change something: $(<"$WORK/out")"

check_isolation() {
  reaches web db 5432 db
  blocked stranger 10.80.0.1 5432
  blocked box2 "$(address_of db herd-net)" 5432
  ! "$docker" run --rm --entrypoint timeout "$(script_image "$core/web.sh")" 1 bash \
    -c ": </dev/tcp/$(address_of db herd-net)/5432" ||
    fail "a container outside the cluster can connect to a private port"
  reaches stranger 10.80.0.1 3000 web
  reaches box2 10.80.0.1 80 api
  blocked stranger 10.80.0.1 80
  blocked stranger "$(address_of api herd-net)" 8080
  reaches box2 10.80.0.1 9100 agent
  blocked stranger 10.80.0.1 9100
  blocked stranger fd80::1 9100
}

log "names resolve, and only the allowed clients can connect"
check_isolation
reaches web far 6379 far
expect_core 0 "succeeded" probe --run
reaches db 10.80.0.2 6379 far
reaches stranger 10.80.0.1 17000 api
reaches stranger 10.80.0.1 17002 api
blocked box2 10.80.0.1 17002
for client in web api agent; do
  reaches "$client" 10.80.0.1 17001 api
  reaches "$client" 10.80.0.1 9100 agent
done

log "flushed rules are drift"
before=$(instances db api agent web)
iptables -t mangle -F FORWARD
ip6tables -t mangle -F
reaches stranger 10.80.0.1 80 api
reaches stranger "$(address_of db herd-net)" 5432 db
reaches stranger "$(address_of api herd-net)" 8080 api
reaches stranger fd80::1 9100 agent
expect_core 1 "out of date (update in place)" db --status
expect_core 0 '"changes":["firewall: rules missing or changed' api --dry-run --json
expect_core 0 "update in place" api
check_isolation

log "no rule in the table filter comes first, and an earlier one in mangle is drift"
for command in iptables ip6tables; do "$command" -I INPUT -j ACCEPT && "$command" -I FORWARD -j ACCEPT; done
blocked stranger 10.80.0.1 80
blocked stranger 10.80.0.1 9100
blocked stranger fd80::1 9100
for command in iptables ip6tables; do "$command" -D INPUT 1 && "$command" -D FORWARD 1; done
for row in "iptables FORWARD 10.80.0.1 80 api" "ip6tables INPUT fd80::1 9100 agent"; do
  read -r command chain target port name <<<"$row"
  "$command" -t mangle -I "$chain" -j ACCEPT
  reaches stranger "$target" "$port" "$name"
  expect_core 1 "out of date (update in place)" "$name" --status
  expect_core 0 "update in place" "$name"
  blocked stranger "$target" "$port"
  expect_core 0 "up to date" "$name" --status
done

log "allow_from changes without a restart"
edit 'host_port = 80, allow_from = "cluster"' 'host_port = 80, allow_from = "10.80.0.99/32"'
expect_core 0 "-> 80/tcp from 10.80.0.99/32;" api --dry-run
blocked stranger 10.80.0.1 80
expect_core 0 "update in place" api
reaches stranger 10.80.0.1 80 api
blocked box2 10.80.0.1 80
edit 'allow_from = "10.80.0.99/32"' 'allow_from = "cluster"'
expect_core 0 "update in place" api

log "a failed replacement leaves the previous container's port restricted"
# On a busy machine, the process may need more than the usual second to get as far as crashing.
edit 'args = [8080, 7000' 'ready = 50s, args = [8080, "crash", 7000'
edit 'host_port = 80,' 'host_port = 81,'
# Docker rejects an update if the container crashes during it, and this wrapper makes that certain.
mkdir "$WORK/racing"
cat >"$WORK/racing/docker" <<END
#!/bin/bash
[[ \$* != "update --restart=no api" ||
  \$($docker inspect --format '{{.State.Running}} {{.Args}}' api) != true*crash* ]] || exit 1
exec $docker "\$@"
END
chmod +x "$WORK/racing/docker"
PATH=$WORK/racing:$PATH expect_core 1 "the previous container is running again" api
[[ $("$docker" inspect --format '{{.HostConfig.RestartPolicy.Name}}' api.failed) == no ]] ||
  fail "the failed container would restart"
wait_for 10 "the previous container" "$docker" exec api bash -c ': </dev/tcp/127.0.0.1/8080'
reaches box2 10.80.0.1 80 api
blocked stranger 10.80.0.1 80
edit 'ready = 50s, args = [8080, "crash", 7000' 'args = [8080, 7000'
edit 'host_port = 81,' 'host_port = 80,'
expect_core 0 "update in place" api
[[ $(iptables -t mangle -S) != *'--ctorigdstport 81 '* ]] || fail "the rules of the failed container are still loaded"
[[ $(instances db agent web) == "$(sed 2d <<<"$before")" ]] || fail "a container was restarted"

log "a name follows a replacement and a rollback"
edit 'args = [5432]' 'args = [5432], env { WORD = "new" }'
expect_core 0 "replace" db
reaches web db 5432 new
edit 'args = [5432],' 'ready = 50s, args = [5432, "crash"],'
expect_core 1 "the previous container is running again" db
wait_for 10 "the previous container" "$docker" exec db bash -c ': </dev/tcp/127.0.0.1/5432'
reaches web db 5432 new
edit 'ready = 50s, args = [5432, "crash"], env { WORD = "new" }' 'args = [5432]'
expect_core 0 "replace" db

log "the rules are loaded before dockerd starts, as at boot"
stop "$dockerd"
for command in ip{,6}"tables -t "{filter,mangle}; do $command -F && $command -X; done
/etc/herd/firewall/load
start_docker
wait_for 30 "the containers" "$docker" exec web bash -c \
  ': </dev/tcp/db/5432 </dev/tcp/10.80.0.1/9100 </dev/tcp/10.80.0.1/80'
check_isolation
expect_core 0 "up to date" box-up --status

log "a new client restarts neither itself nor the server"
before=$(instances api web)
edit 'after = [db]' 'after = [db, api]'
expect_core 0 "web: keep" box-up
reaches web api 8080 api
reaches box2 10.80.0.1 80 api
blocked stranger 10.80.0.1 80
[[ $(instances api web) == "$before" ]] || fail "a container was restarted"

log "a pruned network is created again"
"$docker" stop db api web >/dev/null
"$docker" network prune --force >/dev/null
expect_core 0 "web: healthy" box-up
reaches web db 5432 db
reaches web api 8080 api

log "removing the services removes the rules and the network"
sed -i '/^service /,$d' "$source"
compile
expect_core 0 "web: removed" box-up --prune
! { iptables -t mangle -S && ip6tables -t mangle -S; } | grep -e '-A HERD-.*DROP' || fail "rules are left"
[[ -z $("$docker" network ls --quiet --filter name=herd-net) ]] || fail "the network is left"
[[ -z $(ls /etc/herd/firewall) ]] || fail "files are left: $(ls /etc/herd/firewall)"
