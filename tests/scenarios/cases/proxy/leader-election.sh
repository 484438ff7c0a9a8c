# The proxy follows the leading Mesos master after an election, after a crash of the leader, and after the loss of its
# host.

start_requests mesos.test.example.com
bound=$(sed -n 's/.* leader within \([0-9]*\)s plus .*/\1/p' "$tree/haproxy/edge.cfg")
connecting=5 # seconds until a health check of an unreachable host times out

# elect LABEL OCTET SECONDS: elects the master with this last octet. It must receive all requests within SECONDS.
elect() {
  local since others slowest
  echo "$network.$2" >"$elected"
  since=$(now)
  sleep "$(($3 + 3))"
  read -r others slowest < <(awk -v since="$since" -v leader="$network.$2" '
    $1 > since && $4 != leader && $4 !~ /^-[A-Z]/ { others = $1 - since } # another master, or 503
    $2 > since && $2 - $1 > slowest { slowest = $2 - $1 }
    END { printf "%.1f %.1f\n", others, slowest }' "$clients/ask")
  report "$1: other masters received requests for $others s after the election; the slowest response took $slowest s"
  ((${others%.*} < $3)) || fail "the documented limit is $3 s"
}

elect "the previous leader is still running" 4 "$((bound + 1))"
kill -KILL "${page[$network.4]}"
elect "the previous leader was killed" 5 "$((bound + 1))"
at_switch ip addr delete "$network.5/24" dev switch
elect "the previous leader's host is gone" 3 "$((bound + connecting))"
