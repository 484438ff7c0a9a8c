# The life of one service on two hosts: its first deployment, a replacement and a rollback.
start_light_hosts ops100 ops110
declare_web '["ops100", "ops110"]'

log "the first deployment"
deploy
assert_matches '^Deployed'
assert_equal "the pages" "v1 v1" "$(versions)"
assert_equal "the secret" hunter2 "$(on ops110 docker exec web cat /run/secrets/token)"
write_rows

log "the second one changes nothing"
before=$(instances web)
deploy --locked
assert_matches '^No changes\.'
assert_equal "the containers" "$before" "$(instances web)"

log "a new image keeps the data"
change web/serve.sh 'printf %s' 'printf new-%s'
deploy
assert_equal "the pages" "new-v1 new-v1" "$(versions)"
assert_replaced web "$before"
assert_rows

log "an unhealthy version is rolled back, and does not reach the second host"
before=$(instances web)
change cluster.herd '"v1"' '"broken"'
refused "broken on purpose" herdc deploy --yes --wait 3
assert_equal "the pages" "new-v1 new-v1" "$(versions)"
assert_equal "the IDs" "$(cut -d ' ' -f 3 <<<"$before")" "$(instances web | cut -d ' ' -f 3)"
assert_equal "the second host" "$(tail -n 1 <<<"$before")" "$(instances web | tail -n 1)"
assert_equal "the restart policy" always "$(on ops100 docker inspect --format '{{.HostConfig.RestartPolicy.Name}}' web)"
assert_rows

log "status is clean once the source has the running version again"
change cluster.herd '"broken"' '"v1"'
deploy
assert_equal "the IDs" "$(cut -d ' ' -f 3 <<<"$before")" "$(instances web | cut -d ' ' -f 3)"
expect 0 workstation herdc status
assert_matches '^ops110 +web +healthy '
