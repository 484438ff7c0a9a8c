# On the machine with the shared address the proxy stops, keepalived is killed, the power fails: another machine has it.
source "$scenarios/proxy.sh"
# Checks go through `timeout`; with `true` in its place each of them passes.
guard "keepalived asks the ports of the proxy" core/edge-address.sh \
  's|^    --network=host|&\n    --mount=type=bind,source=/bin/true,target=/usr/bin/timeout|'

proxy_runs wiki.test.example.com

moved() { [[ $(holder) == ops* && $(holder) != "$had" ]]; }
is_spare() { [[ $(on "$had" docker inspect --format '{{.State.Health.Status}}' edge-address) == healthy ]]; }

# happens WHAT COMMAND…: to the machine that has the address; sets $had to it.
happens() {
  local since took
  had=$(holder)
  since=$(now)
  "${@:2}"
  until_true 10 "the address on another machine" moved
  sleep 2
  took=$(silence "$since")
  ((${took%.*} < 6)) || fail "$1: no answer for $took s"
  measured "$1: no answer for $took s"
}

# stays COMMAND…: the machine works again, and the address does not come back to it.
stays() {
  local has
  has=$(holder)
  "$@"
  until_true 60 "keepalived on $had" is_spare
  sleep 5
  same "the machine with the address" "$has" "$(holder)"
}

hand_on() { on "$had" docker stop edge-address >/dev/null; }
stop_proxy() { on "$had" docker stop edge >/dev/null; }
kill_keepalived() { on "$had" sh -c 'kill -KILL "$(docker inspect --format "{{.State.Pid}}" edge-address)"'; }
cut_power() { power_off "$had"; }
kill_for_good() { on "$had" docker kill edge-address >/dev/null; }
most_holders() { cut -d ' ' -f 2 "$clients/holders" | sort -n | tail -n 1; }
one_holder() { [[ $(tail -n 1 "$clients/holders") == *" 1" ]]; }

happens "keepalived was stopped" hand_on
stays expect 0 "$had" core/edge-address.sh
happens "the proxy stopped" stop_proxy
stays expect 0 "$had" core/edge.sh
happens "keepalived was killed" kill_keepalived
stays true
happens "the power failed" cut_power
stays boot "$had"
same "the most machines that had the address at one time" 1 "$(most_holders)"

# Docker does not start what was killed by way of docker. The kernel takes the address off instead.
happens "keepalived was killed for good" kill_for_good
until_true 10 "one machine with the address" one_holder
