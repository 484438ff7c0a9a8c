# A proxy with a virtual IP on three hosts, under load. Clients and backends run in the network namespace of the switch.

shared=$network.50
elected=$WORK/elected # file with the address of the leading Mesos master
clients=$WORK/monitor
declare -A page=() # PID of the fake server at each address

# start_requests NAME: starts sending requests for the virtual host NAME, instead of those of the previous section.
start_requests() {
  if [[ -n ${requester-} ]]; then
    stop "$requester"
  fi
  rm -f "$clients/ask"
  wait_for 30 "$1 at $shared" answers "$1"
  client ask "$1"
  requester=$started
  wait_for 30 "the first responses" test -s "$clients/ask"
}

serve() { # ADDRESS
  at_switch ip addr add "$1/24" dev switch
  start "page-$1" nsenter --net="$switch" "$fakes/mesos_master.py" "$1" "$elected"
  page[$1]=$started
}

# client MODE ARGS…: starts clients.py, which writes to $clients/MODE. Sets $started.
client() {
  start "client-$1" nsenter --net="$switch" "$harness/python/clients.py" "$1" "$clients/$1" "$shared" "${@:2}"
}

answers() { at_switch curl --silent --fail --max-time 5 --header "Host: $1" "http://$shared/"; }

# Prints the host that has the virtual IP.
holder() {
  local host
  for host in "${machines[@]}"; do
    if [[ $(on "$host" ip -o addr show 2>/dev/null) == *" $shared/"* ]]; then echo "$host"; fi
  done
}

now() { date +%s.%3N; }

# Prints the failed requests.
failures() { awk '$4 ~ /^-/' "$clients/ask"; }

# longest_outage SINCE: prints the longest time in which no new connection received a response.
longest_outage() {
  awk -v since="$1" -v now="$(now)" '
    function pause(until) { if (until > since && last && until - last > most) most = until - last }
    $3 == "new" && $4 !~ /^-/ { pause($2); last = $2 }
    END { pause(now); printf "%.1f\n", most }' "$clients/ask"
}

mkdir -p "$clients"
echo "$network.3" >"$elected"
for last in 2 3 4 5; do serve "$network.$last"; done
everywhere machines/ops/prepare.sh
converge core/ops-up.sh

sections leader-election reload vip-failover
