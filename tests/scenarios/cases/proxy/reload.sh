# A route is added under constant load and with a long-lived connection open. Then HAProxy receives invalid files.

start_requests wiki.test.example.com
client talk wiki.test.example.com
host=$(holder)
before=$(container "$host" edge)

assert_no_failures() {
  local words
  assert_equal "the failed requests" "" "$(failures)"
  words=$(wc -l <"$clients/talk")
  sleep 1
  (($(wc -l <"$clients/talk") > words)) || fail "the long-lived connection was closed: $(<"$WORK/client-talk.log")"
  assert_equal "the container" "$before" "$(container "$host" edge)"
}

edit '  route "wiki' '  route "docs.test.example.com" { servers = ["10.77.0.2:80"] }
  route "wiki'
converge core/edge.sh
assert_no_failures
wait_for 10 "the new route" answers docs.test.example.com

on "$host" sh -c 'cp haproxy/edge.cfg /tmp/edge.cfg; echo "  sever 10.77.0.2:80" >>haproxy/edge.cfg'
expect 1 "$host" core/edge.sh
assert_output "'sever'"
assert_output "nothing was changed"
assert_no_failures
report "one route added, one file rejected: $(wc -l <"$clients/ask") requests, none failed"

# The configuration is valid, but the host lacks the address. HAProxy stops listening for the two seconds in which it
# tries to bind, so the virtual IP may fail over.
on "$host" sh -c 'sed "s/^  bind :80$/&\n  bind 203.0.113.9:81/" /tmp/edge.cfg >haproxy/edge.cfg'
expect 1 "$host" core/edge.sh
[[ ${output%%failed to reload*} == *"cannot bind socket"* ]] || fail "the cause of the failure is not shown"
assert_output "reloaded with the previous files"
assert_equal "the container" "$before" "$(container "$host" edge)"
wait_for 10 "the previous route" answers docs.test.example.com
deliver "$host"
