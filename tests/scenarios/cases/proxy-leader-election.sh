# Another Mesos master is elected; that one is killed; the machine of the next one is gone: who gets the requests?
source "$scenarios/proxy.sh"
guard "masters that do not lead are asked every second" haproxy/edge.cfg 's/ fastinter 1s downinter 1s fall 1 rise 1/ fall 1 rise 3/'

proxy_runs mesos.test.example.com
bound=$(sed -n 's/.* new one at most \([0-9]*\)s after .*/\1/p' "$tree/haproxy/edge.cfg")
connecting=5 # seconds until HAProxy gives up a machine that says nothing: the time that the check takes

# elect WHAT LAST SECONDS: the master at this address leads; it has to have all requests after so many seconds.
elect() {
  local since others slowest
  echo "$network.$2" >"$elected"
  since=$(now)
  sleep "$(($3 + 3))"
  read -r others slowest < <(awk -v since="$since" -v leader="$network.$2" '
    $1 > since && $4 != leader && $4 !~ /^-[A-Z]/ { others = $1 - since } # another master, or 503
    $2 > since && $2 - $1 > slowest { slowest = $2 - $1 }
    END { printf "%.1f %.1f\n", others, slowest }' "$clients/ask")
  measured "$1: others got requests for $others s after the election; the slowest answer took $slowest s"
  ((${others%.*} < $3)) || fail "the file states $3 s"
}

elect "the former leader lives" 4 "$((bound + 1))"
kill -KILL "${page[$network.4]}"
elect "it was killed" 5 "$((bound + 1))"
at_switch ip addr delete "$network.5/24" dev switch
elect "its machine is gone" 3 "$((bound + connecting))"
