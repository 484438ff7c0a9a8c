# The alerts of examples/database, with a real webhook receiver: each failure gives exactly one message, and one when it
# is repaired. Independent failures happen at the same time, which is faster.
# shellcheck source=tests/harness/rigs/database.sh
source "$harness/rigs/database.sh"
received=$WORK/received
mkdir "$received" && touch "$received/webhook"
start receiver nsenter --net="$switch" "$fakes/alert_receiver.py" "$network.1" "$received"
change cluster.herd '  webhook = key["webhook"]' '  webhook = key["webhook"], interval = 15s'
# This check needs the database and the cache. Nine connections to those every 2 s would occupy half a CPU.
change cluster.herd 'interval = 2s, to = web.ports.http, check = "/health"' 'to = web.ports.http, check = "/"'
cat >>"$source/cluster.herd" <<'END'
volume orders { host_path = "/srv/orders", transient = true }
job invoices {
  image    = app
  on       = "ops120"
  schedule = "* * * * *"
  args     = ["sh", "-c", "while [ -e /orders/stuck ]; do sleep 1; done"]
  mounts { "/orders" = orders }
}
END
on ops120 sh -c 'mkdir /srv/orders && mount -t tmpfs -o size=1m tmpfs /srv/orders'

seen=0 # the number of messages that have been expected
new_messages() {
  jq --raw-output '"\(.status) \(.alerts[0].annotations | [.summary, .source, .next] | join(" | "))"' \
    "$received/webhook" | tail -n "+$((seen + 1))"
}
has_new_messages() { sleep 2 && (($(new_messages | wc -l) >= $1)); }

# expect_messages firing|resolved PATTERN…: waits for one message for each extended regular expression, and no other.
# A resolution repeats the last state of the failure.
expect_messages() {
  local pattern
  wait_for 400 "$(($# - 1)) $1 messages" has_new_messages "$(($# - 1))"
  output=$(new_messages)
  report "$output"
  for pattern in "${@:2}"; do assert_matches "^$1 $pattern"; done
  assert_equal "the number of messages" "$(($# - 1))" "$(wc -l <<<"$output")"
  seen=$((seen + $# - 1))
}

# Nothing is pending or hidden that could still become a message.
is_calm() {
  on ops120 docker exec alerts-prometheus curl --silent --header @/tmp/login http://127.0.0.1:9090/api/v1/alerts |
    jq --exit-status '[.data.alerts[].labels.alertname] == ["Heartbeat"]' || { sleep 5 && return 1; }
}
expect_calm() {
  sleep 45 # until the reports are current
  wait_for 400 "the alerts to end" is_calm
  assert_equal "further messages" "" "$(new_messages)"
}

use_cached_images
deploy --build-network host --wait 300
expect_calm

sections power-failure services backups maintenance
