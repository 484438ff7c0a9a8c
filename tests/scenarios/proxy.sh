# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # names that run.sh sets, and that days read
# The words of the days with a proxy. Who asks it, and what stands behind it, is on the network of the switch.

shared=$network.50
elected=$WORK/elected # which of the servers is the leading Mesos master
clients=$WORK/witness
declare -A page=() # the server at each address

# proxy_runs NAME: from empty machines to a proxy that is asked for the host NAME without pause.
proxy_runs() {
  local last
  mkdir -p "$clients"
  echo "$network.3" >"$elected"
  for last in 2 3 4 5; do serve "$network.$last"; done
  everywhere machines/ops/prepare.sh
  converge core/ops-up.sh
  until_true 30 "$1 at $shared" answers "$1"
  client ask "$1"
  client holders
  until_true 30 "the first answers" test -s "$clients/ask"
}

serve() { # ADDRESS
  at_switch ip addr add "$1/24" dev switch
  start "page-$1" nsenter --net="$switch" "$fakes/mesos_master.py" "$1" "$elected"
  page[$1]=$started
}

# client WHAT WORDS…: of clients.py, which writes to $clients/WHAT; sets $started.
client() { start "client-$1" nsenter --net="$switch" "$scenarios/clients.py" "$1" "$clients/$1" "$shared" "${@:2}"; }

answers() { at_switch curl --silent --fail --max-time 5 --header "Host: $1" "http://$shared/"; }

# holder: the machine that has the shared address.
holder() {
  local host
  for host in "${machines[@]}"; do
    if [[ $(on "$host" ip -o addr show 2>/dev/null) == *" $shared/"* ]]; then echo "$host"; fi
  done
}

now() { date +%s.%3N; }

# failures: requests without their answer.
failures() { awk '$4 ~ /^-/' "$clients/ask"; }

# silence SINCE: the longest time in which no new connection got an answer.
silence() {
  awk -v since="$1" -v now="$(now)" '
    function pause(until) { if (until > since && last && until - last > most) most = until - last }
    $3 == "new" && $4 !~ /^-/ { pause($2); last = $2 }
    END { pause(now); printf "%.1f\n", most }' "$clients/ask"
}
