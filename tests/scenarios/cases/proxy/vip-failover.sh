# The virtual IP fails over when the proxy stops, when keepalived is killed, and when the host loses power.

start_requests wiki.test.example.com
client holders

moved() { [[ $(holder) == ops* && $(holder) != "$had" ]]; }
is_spare() { on "$had" docker exec edge-address keepalived-start health; }

# expect_failover LABEL COMMAND…: sets $had to the host that has the virtual IP, runs COMMAND, and measures the outage.
expect_failover() {
  local since took
  had=$(holder)
  since=$(now)
  "${@:2}"
  wait_for 10 "the address on another host" moved
  sleep 2
  took=$(longest_outage "$since")
  ((${took%.*} < 6)) || fail "$1: no response for $took s"
  report "$1: no response for $took s"
}

# expect_no_failback COMMAND…: COMMAND restores the failed host. The address must not move back to it.
expect_no_failback() {
  local has
  has=$(holder)
  "$@"
  wait_for 60 "keepalived on $had" is_spare
  sleep 5
  assert_equal "the host with the address" "$has" "$(holder)"
}

stop_keepalived() { on "$had" docker stop edge-address >/dev/null; }
stop_proxy() { on "$had" docker stop edge >/dev/null; }
# shellcheck disable=SC2016 # expanded by the shell on the host
kill_keepalived() { on "$had" sh -c 'kill -KILL "$(docker inspect --format "{{.State.Pid}}" edge-address)"'; }
cut_power() { power_off "$had"; }
kill_container() { on "$had" docker kill edge-address >/dev/null; }
most_holders() { cut -d ' ' -f 2 "$clients/holders" | sort -n | tail -n 1; }
one_holder() { [[ $(tail -n 1 "$clients/holders") == *" 1" ]]; }

expect_failover "keepalived was stopped" stop_keepalived
expect_no_failback expect 0 "$had" core/edge-address.sh
expect_failover "the proxy stopped" stop_proxy
expect_no_failback expect 0 "$had" core/edge.sh
expect_failover "keepalived was killed" kill_keepalived
expect_no_failback true
expect_failover "the power failed" cut_power
expect_no_failback boot "$had"
assert_equal "the maximum number of hosts that had the address at once" 1 "$(most_holders)"

# Docker does not restart a container after `docker kill`, so the address has to expire in the kernel.
expect_failover "keepalived was killed and not restarted" kill_container
wait_for 10 "a single host with the address" one_holder
