# `herdc stop` and `herdc start`: a stopped service stays stopped, whatever else happens on its host.
start_light_hosts ops100 ops110
declare_web '["ops100", "ops110"]'
declare_in_project <<'END'
service worker from small {
  on = "ops100", restart = "no", args = ["sh", "-c", "trap 'exit 0' TERM; sleep 3600 & wait"]
}
END
deploy
write_rows

restart_docker() { # HOST
  on "$1" sh -c 'xargs kill </run/docker.pid'
  wait_for 60 "dockerd to exit" on "$1" test ! -e /run/docker.pid
  start "$1-dockerd" on "$1" dockerd --cgroup-parent "/${WORK##*/}"
  wait_for 60 "dockerd on $1" on "$1" docker version
}

log "one host, and then all"
expect 0 workstation herdc stop web --dry-run
assert_equal "the pages" "v1 v1" "$(versions)"
expect 0 workstation herdc stop web --limit ops110
assert_equal "the pages" "v1 down" "$(versions)"
expect 0 workstation herdc stop web
assert_equal "the pages" "down down" "$(versions)"
expect 1 workstation herdc status
assert_matches '^ops100 +web +stopped .*herdc start web'

log "neither Docker, a boot, a restart nor a deployment starts it"
restart_docker ops110
expect 0 ops110 env HERD_BOOT=yes /var/lib/herd/tree/e2e/core/ops-up.sh
refused "web was stopped on request" herdc restart web
change cluster.herd '"v1"' '"v2"'
refused "web was stopped on request" herdc deploy --yes
deploy --only worker
assert_equal "the pages" "down down" "$(versions)"

log "start brings back the deployed version, with its data and its restart policy"
expect 0 workstation herdc start web
assert_equal "the pages" "v1 v1" "$(versions)"
assert_equal "the restart policy" always "$(on ops110 docker inspect --format '{{.HostConfig.RestartPolicy.Name}}' web)"
assert_rows

log "a deployment can start the new version instead"
expect 0 workstation herdc stop web
deploy --start web
assert_equal "the pages" "v2 v2" "$(versions)"
expect 0 workstation herdc status

log "a worker that exits with status 0 when it is stopped has not completed"
on ops100 docker exec worker true
expect 0 workstation herdc stop worker
expect 0 workstation herdc start worker
on ops100 docker exec worker true

log "a service that is removed and declared again is not stopped"
expect 0 workstation herdc stop worker
change cluster.herd 'service worker' 'service other'
deploy --prune
change cluster.herd 'service other' 'service worker'
deploy --prune
on ops100 docker exec worker true
