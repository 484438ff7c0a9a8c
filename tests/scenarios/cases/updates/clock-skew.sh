# The clock of a host is five seconds behind its NTP server. prepare.sh reports a manual step.

start time nsenter --net="$switch" "$fakes/ntp_server.py" "$network.1" 123 5
on ops110 tee /etc/chrony/chrony.conf >/dev/null <<END
server $network.1 iburst minpoll 0 maxpoll 0
driftfile /var/lib/chrony/chrony.drift
END
on ops110 chronyd -x # -x: do not adjust the real clock
wait_for 30 "chrony to measure the offset" on ops110 sh -c \
  'chronyc -n tracking | grep "System time.* [45]\.[0-9]* seconds"'
expect 3 ops110 machines/ops/prepare.sh
assert_output "the clock is off by"
on ops110 chronyc shutdown
report "a clock skew of 5 s is reported, with the command that fixes it"
