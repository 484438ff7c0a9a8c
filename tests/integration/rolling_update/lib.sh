# shellcheck shell=bash disable=SC2154 # `start` sets $started
# Updates an app under load through the proxy. The calling script starts the scheduler and the proxy, and defines
# `deploy`, which builds and launches the project in the working directory, `client`, which runs curl, and
# `has_only_two_tasks`.

requests() { client --silent --max-time 60 --rate 20/s --write-out '%{http_code}\n' "http://10.82.0.5/?[1-$1]"; }

serves_only() { [[ $(requests 8 | sort -u | xargs) == "200 $1" ]]; }

send_load() { while [[ ! -e $WORK/stop ]]; do requests 20 || true; done; }

update_under_load() {
  local version
  local -a clients=()
  wait_for 120 "the first version" serves_only one
  for version in 1 2 3; do
    start "load$version" send_load
    clients+=("$started")
  done
  # The second update reuses the slots that the first one has freed.
  for version in two three; do
    log "update to version $version"
    sed -i "s/VERSION = \".*\"/VERSION = \"$version\"/" cluster.herd
    deploy
    wait_for 120 "version $version" serves_only "$version"
  done
  wait_for 120 "the end of the old tasks" has_only_two_tasks
  touch "$WORK/stop"
  wait "${clients[@]}"
  [[ $(sort -u "$WORK"/load?.log | xargs) == '200 one three two' ]] ||
    fail "the responses were: $(sort "$WORK"/load?.log | uniq -c)"
  log "all $(cat "$WORK"/load?.log | grep -cx 200) requests succeeded"
}
