log "a service behind a route cannot keep its port when it is renamed"
change cluster.herd 'service web' 'service site'
change cluster.herd 'web.ports' 'site.ports'
change cluster.herd '"v1"' '"renamed"'
record_commit 'Rename the app'
is_refused 'If site gets another'
[[ $output != *'git checkout'* ]] || fail "a single commit cannot be applied in two steps: $output"

log "with another port, no request fails"
change cluster.herd 'host_port = 8080' 'host_port = 8081'
record_commit 'Give it another port'
start_load "$(address_of ops100)" www.test.example.com
play 0
assert_output 'site: add on ops100, ops110' 'edge: reload on ops100' 'web: remove on ops100, ops110'
wait_for 10 "a slow response of the new service" grep -q ' slow renamed' "$requests"
stop_load
for host in "${machines[@]}"; do
  assert_empty "the old container" on "$host" docker ps --all --quiet --filter 'name=^web$'
done
