# A light host has no systemd, so this runs the command of the unit that restores the rules.
has_result() { [[ $(result_of ops110 "$network.100:5433" docker exec web) == "$1" ]]; }

log "a host restores flushed rules within seconds, also twice in a row"
on ops110 iptables -t mangle -F
has_result open || fail "the flush has opened nothing"
# shellcheck disable=SC2016 # the inner shell expands this
start watcher on ops110 sh -c 'echo $$ >/run/watcher.pid
  exec /var/lib/herd/tree/e2e/machines/ops/prepare.sh --watch-firewall'
wait_for 30 "the rules" has_result refused
on ops110 flock /run/herd/network.lock iptables -t mangle -F
wait_for 30 "the rules again" has_result refused
# shellcheck disable=SC2016
on ops110 flock /run/herd/network.lock sh -c 'kill "$(cat /run/watcher.pid)" && rm /run/herd/firewall.restored'
