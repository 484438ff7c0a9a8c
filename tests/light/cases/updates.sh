# Changes that must not replace a container: higher limits, the repair of drift, and a new host.
start_light_hosts ops100
declare_web '"ops100"'
on workstation git init --quiet
deploy
commit first
write_rows

# assert_limits MIB CPUS POLICY: the CPUs are in hundredths.
assert_limits() {
  local format='{{.HostConfig.Memory}} {{.HostConfig.NanoCpus}} {{.HostConfig.RestartPolicy.Name}}'
  assert_equal "the limits" "$(($1 << 20)) $(($2 * 10 ** 7)) $3" "$(on ops100 docker inspect --format "$format" web)"
}

# apply_in_place OLD NEW: edits the source, and deploys it.
apply_in_place() {
  local before
  before=$(instances web)
  change cluster.herd "$1" "$2"
  expect 0 workstation herdc plan
  assert_matches '^update in place +service web '
  deploy --dry-run
  assert_matches '^~ web: update in place on ops100'
  deploy
  assert_equal "the container" "$before" "$(instances web)"
  commit "$2"
}

log "more memory, fewer CPUs and another restart policy are each applied in place"
apply_in_place 64MiB 96MiB
assert_limits 96 50 always
apply_in_place 'cpus    = 0.5' 'cpus    = 0.25'
assert_limits 96 25 always
apply_in_place '"always"' '"unless-stopped"'
assert_limits 96 25 unless-stopped
expect 0 workstation herdc status
assert_matches '^ops100 +web +healthy '

log "less memory replaces the container, although it was created with even less"
before=$(instances web)
change cluster.herd 96MiB 80MiB
expect 0 workstation herdc plan
assert_matches '^replace +service web '
deploy
assert_matches '^~ web: replace on ops100'
assert_limits 80 25 unless-stopped
assert_replaced web "$before"
assert_rows

log "status reports drift, and a deployment repairs it"
before=$(instances web)
on ops100 docker update --memory 128m --memory-swap 128m web >/dev/null
on ops100 docker run --detach --name stranger "$(on ops100 docker inspect --format '{{.Image}}' web)" >/dev/null
refused stranger herdc status
assert_matches '^ops100 +web .*memory'
assert_matches '^ops100 +stranger '
refused stranger bash -o pipefail -c 'herdc status --format json | tee /root/status.json'
jq --exit-status '.. | select(. == "stranger")' "$home/status.json" || fail "the JSON status lacks the container"
on ops100 docker rm --force stranger >/dev/null
deploy
assert_limits 80 25 unless-stopped
assert_equal "the container" "$before" "$(instances web)"

log "a new host changes neither the script nor the container"
script=$(<"$tree/core/web.sh")
change cluster.herd 100..100 100..110
power_on ops110
deploy
assert_equal "the script" "$script" "$(<"$tree/core/web.sh")"
assert_equal "the container" "$before" "$(instances web)"
expect 0 ops100 cat /etc/hosts
assert_matches "^$(address_of ops110)\s.*ops110"
expect 0 workstation herdc status
