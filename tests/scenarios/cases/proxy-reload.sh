# A route is added while clients ask without pause and one connection lasts; then files that HAProxy does not take.
source "$scenarios/proxy.sh"
guard "a kept connection gets one more answer after a reload" haproxy/edge.cfg '/option idle-close-on-response/d'

proxy_runs wiki.test.example.com
client talk wiki.test.example.com
host=$(holder)
before=$(container "$host" edge)

nothing_failed() {
  local words
  same "requests without an answer" "" "$(failures)"
  words=$(wc -l <"$clients/talk")
  sleep 1
  (($(wc -l <"$clients/talk") > words)) || fail "the long connection was cut: $(<"$WORK/client-talk.log")"
  same "the container" "$before" "$(container "$host" edge)"
}

edit '  route "wiki' '  route "docs.test.example.com" { servers = ["10.77.0.2:80"] }
  route "wiki'
converge core/edge.sh
nothing_failed
until_true 10 "the new route" answers docs.test.example.com

on "$host" sh -c 'cp haproxy/edge.cfg /tmp/edge.cfg; echo "  sever 10.77.0.2:80" >>haproxy/edge.cfg'
expect 1 "$host" core/edge.sh
has "'sever'"
has "nothing was touched"
nothing_failed
measured "a route added, a file refused: $(wc -l <"$clients/ask") requests, none failed"

# Nothing is wrong with the text, but the machine has no such address. HAProxy does not listen while it tries, for two
# seconds, and the shared address may move.
on "$host" sh -c 'sed "s/^  bind :80$/&\n  bind 203.0.113.9:81/" /tmp/edge.cfg >haproxy/edge.cfg'
expect 1 "$host" core/edge.sh
[[ ${said%%did not take*} == *"cannot bind socket"* ]] || fail "the reason is lost among the requests"
has "runs with the earlier files"
same "the container" "$before" "$(container "$host" edge)"
until_true 10 "the earlier route" answers docs.test.example.com
