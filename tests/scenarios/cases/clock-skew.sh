# A machine whose clock is five seconds behind those it asks: prepare.sh says so, and is not done.
guard "the clock is looked at" machines/ops/prepare.sh '/^name_skew() {/,/^}/s/  local off/  return 0/'

start time nsenter --net="$switch" "$fakes/ntp_server.py" "$network.1" 123 5
on ops110 tee /etc/chrony/chrony.conf >/dev/null <<END
server $network.1 iburst minpoll 0 maxpoll 0
driftfile /var/lib/chrony/chrony.drift
END
expect 3 ops110 machines/ops/prepare.sh # its docker ran before
on ops110 chronyd -x # it must not set this machine's clock
until_true 30 "an answer about the time" on ops110 sh -c 'chronyc -n tracking | grep "System time.* [45]\.[0-9]* seconds"'
expect 3 ops110 machines/ops/prepare.sh
has "the clock of this machine is off by"
measured "a clock that is 5 s off is named, with the way to set it"
