#!/usr/bin/env bash
# Runs the scripts of std.bind and the real BIND on generated zones, with one network namespace for each server, and
# queries them with dig.
# It checks every name, forward and reverse, and recursion, transfers and serials.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require named named-checkconf dig ip ss setpriv
isolate "$@"
[[ ${1-} == inside ]] || exec unshare --net "$0" inside

cd "$WORK"
mount -t tmpfs none /run
ip link set lo up
ip link add lan type bridge
ip link set lan up
ip route add default dev lan
# Clients in the cluster's networks, the forwarder, a container and two strangers.
for address in 10.53.1.200 10.0.0.250 192.0.2.53 172.17.0.2 172.20.0.2 198.51.100.7; do
  ip address add "$address/32" dev lan
done

# server NAME ADDRESS FOLDER: starts a server on a host of its own, and sets $started.
server() {
  ip netns add "$1"
  ip link add "to-$1" master lan up type veth peer eth0 netns "$1"
  ip -n "$1" -batch - <<<"link set lo up
    link set eth0 up
    address add $2/32 dev eth0
    route add default dev eth0"
  mkdir -m 0700 "$1"
  start "$1" on "$@" run
}
on() { # NAME ADDRESS FOLDER COMMAND
  exec nsenter "--net=/run/netns/$1" env PULL_FOLDER=dns "PULL_HOOK=$root/stdlib/bind/hook.sh" "PULL_STATE=$WORK/$1" \
    "HOST_ADDRESS=$2" "PULL_DELIVERED=$3" "$root/stdlib/pull/pull.sh" "$4"
}
is_healthy() { (on "$@" health); }

ask() { dig -r "@$server" +time=2 +tries=2 "$@"; }
status() { ask "$@" | sed -n 's/.* status: \([A-Z]*\),.*/\1/p'; }
# answers QUERY DATA: the sorted answer must be DATA, separated by commas.
answers() { assert_equal "$1" "$2" "$(ask +short -f - <<<"$1" | sort | paste -sd ,)"; }
serial() { ask +short "$1" SOA | cut -d ' ' -f 3; }

build() { "$HERDC" build "$1/cluster.herd" >build.out 2>&1 || fail "$1: $(cat build.out)"; }
mkdir names
cp "$root"/tests/golden/dns/zones/{cluster.herd,herd.lock} names/
build names
cp -r names/generated/names/dns delivered

mkdir upstream
cat >upstream/named.conf <<CONFIG
options { directory "$WORK/upstream"; listen-on { 192.0.2.53; }; listen-on-v6 { none; }; recursion no; };
controls { };
zone "." { type primary; file "root"; };
CONFIG
cat >upstream/root <<'ZONE'
. 60 SOA ns. hostmaster. 1 60 60 60 60
. 60 NS ns.
ns. 60 A 192.0.2.53
example.org. 60 A 192.0.2.80
99.0.54.10.in-addr.arpa. 60 PTR neighbor.example.net.
ZONE
start upstream named -g -n 1 -c upstream/named.conf

server=10.53.0.1
ops1=(ops1 "$server" "$WORK/delivered")
server "${ops1[@]}"
pull=$started
ip -n ops1 address add 172.17.0.1/16 dev eth0
wait_for 20 "named" is_healthy "${ops1[@]}"

log "every name, forward and reverse"
d=lab.example.com
while read -r name address; do
  answers "$name A" "$address"
  answers "-x $address" "$name."
done <<NAMES
ops1.$d 10.53.0.1
ops2.$d 10.53.0.2
db.$d 10.53.1.1
gate1.$d 10.54.0.1
gate2.$d 10.54.0.2
edge.$d 10.54.0.9
NAMES
answers "-x 10.53.1.2" nas.example.net.
answers "bind.$d A" 10.53.0.1,10.53.0.2
for name in "$d" "wiki.$d" "any.pages.$d"; do answers "$name A" 10.54.0.9; done
answers "_http._tcp.wiki.$d SRV" "0 0 8080 gate1.$d.,0 0 8080 gate2.$d."
answers "_sql._tcp.db.$d SRV" "0 0 15432 db.$d.,0 0 15432 nas.example.net."
answers "_stats._udp.db.$d SRV" "0 0 8125 db.$d.,0 0 8125 nas.example.net."
for name in _admin._tcp.db _console._tcp.db edge-address; do
  assert_equal "$name" NXDOMAIN "$(status "$name.$d" ANY)"
done
answers "$d MX" "10 mx.example.net.,5 mail.$d."
answers "$d CAA" '0 issue "letsencrypt.org"'
answers "mail.$d AAAA" 2001:db8::25
answers "docs.$d A" "10.54.0.9,wiki.$d."
answers "_ldap._tcp.$d SRV" "1 2 389 ops1.$d."
assert_equal "TTLs" 30,120 "$(ask +noall +answer "mail.$d" "db.$d" | awk '{ print $2 }' | paste -sd ,)"

log "recursion for the cluster and local containers only, and no transfers"
wait_for 20 "the forwarder" dig -r @192.0.2.53 . SOA
answers "-b 10.53.1.200 example.org A" 192.0.2.80 # although a route has this name
answers "-b 10.53.1.200 -x 10.54.0.99" neighbor.example.net.
answers "-b 172.17.0.2 example.org A" 192.0.2.80
for client in 198.51.100.7 172.20.0.2; do
  assert_equal "recursion for $client" REFUSED "$(status -b "$client" example.org)"
done
[[ $(ask -b 10.53.1.200 "$d" AXFR) == *'Transfer failed'* ]] || fail "the zone was transferred"
assert_equal "listening sockets" "$server:53" \
  "$(nsenter --net=/run/netns/ops1 ss -Hlntu | awk '{ print $5 }' | sort -u)"
assert_equal "the user of named" bind "$(ps -o user= -p "$(<ops1/named.pid)")"

log "only a changed zone gets a new serial, and an invalid one changes nothing"
deliver() { rm ops1/pull/handled && kill -HUP "$pull" && (on "${ops1[@]}" verify); }
forward=$(serial "$d") reverse=$(serial 0.53.10.in-addr.arpa)
((forward > 1 && reverse > 1)) || fail "the committed serial is served"
echo 'new A 192.0.2.1' >>"delivered/zones/db.$d"
deliver
answers "new.$d A" 192.0.2.1
(($(serial "$d") > forward)) || fail "the serial did not grow"
assert_equal "the serial of an unchanged zone" "$reverse" "$(serial 0.53.10.in-addr.arpa)"
sed -i -E '/ SOA /s/\. [0-9]+ 3600/. 3026122002 3600/' "delivered/zones/db.$d" # as `minimum_serial` does
deliver
assert_equal "the minimum serial" 3026122002 "$(serial "$d")"
echo 'newer A 192.0.2.3' >>"delivered/zones/db.$d"
deliver
assert_equal "the serial after the minimum" 3026122003 "$(serial "$d")"
echo 'bad_name A 192.0.2.2' >>"delivered/zones/db.$d"
! deliver 2>verify.out || fail "an invalid zone was accepted"
grep -q 'bad owner name' ops1.log || fail "the log lacks the reason: $(cat verify.out)"
answers "new.$d A" 192.0.2.1

log "every name of examples/factual, from each of its three servers"
mkdir factual
cp "$root"/examples/factual/{cluster.herd,herd.lock} factual/
build factual
tree=$WORK/factual/generated/factual-mesosphere d=prod.example.com
ops=(10.0.0.100 10.0.0.110 10.0.0.120)
# The expected hosts and routes come from the output of other backends.
bash -ec 'source "$1/runtime/import.sh"
  import common/cluster_hosts
  load_cluster_hosts
  for name in "${cluster_hosts[@]}"; do
    echo "${host_address[$name]} $name.$cluster_domain"
  done' - "$tree" >hosts
assert_equal "the number of hosts" 203 "$(wc -l <hosts)"
mapfile -t names < <(grep -o "^[a-z]*\.$d" "$tree/haproxy/edge.map")
for script in "$tree"/core/*.sh; do
  name=$(basename "$script" .sh)
  if [[ $name != @(*-up|*-members|boot-*) ]]; then
    names+=("$name.$d") # nothing connects to the publishers of host images
  fi
done
for server in "${ops[@]}"; do server "host${server##*.}" "$server" "$tree/dns"; done
for server in "${ops[@]}"; do
  wait_for 20 "named on $server" is_healthy "host${server##*.}" "$server" "$tree/dns"
  assert_equal "the hosts" "$(awk '{ print $1 }' hosts)" "$(awk '{ print $2 }' hosts | ask +short -f -)"
  assert_equal "their addresses" "$(awk '{ print $2 "." }' hosts)" \
    "$(awk '{ print "-x", $1 }' hosts | ask +short -f -)"
  for name in "${names[@]}" "postgis.$d"; do answers "$name A" 10.0.0.100,10.0.0.110,10.0.0.120; done
  answers "_client._tcp.zookeeper.$d SRV" "0 0 2181 ops100.$d.,0 0 2181 ops110.$d.,0 0 2181 ops120.$d."
  answers "_sql._tcp.postgis.$d SRV" "0 0 5432 edge.$d."
done
log passed
