#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# Keeping the logs of removed containers, and reading them.
load service

logs=$HERD_ROOT/var/lib/herd/logs

# Makes each container's log the name that it has when the log is read, and its image.
name_logs() { on_docker 'logs --timestamps *' 'id=${*: -1}; echo "${db[$id.name]}=${db[$id.reference]}"; exit'; }

# assert_kept LOG...: the kept logs of `web`, the oldest first.
assert_kept() { assert_equal "$*" "$(cat "$logs"/shop/web/* | paste -s -d ' ')"; }

previous() { run_script "$repository/runtime/scripts/show_logs.sh" web 'shop ops1 shop::ID' "$@"; }

setup_file() {
  new_host
  add_images
  deploy '--restart=always web:1'
  save_host deployed
}

setup() { restore_host deployed; }

check_path() { # PREPARATION WORDS OPTIONS LOG
  restore_host deployed
  eval "$1"
  name_logs
  write_service web "--restart=always $2"
  # shellcheck disable=SC2086
  web $3
  assert_kept "$4"
  assert_equal logs "$(calls 'docker @(start|logs --timestamps) *' | tail -n 1 | cut -d ' ' -f 2)"
}

# Leaves the state of a run that was killed just before it could start the new container.
kill_replacement() {
  write_service web '--restart=always web:2'
  on_docker 'start *' 'signal_script KILL; exit 1'
  web
  clear_docker_rules
  docker start web
}

make_unmanaged() {
  docker rm --force web
  docker run --detach --name=web web:1
}

@test "each removal keeps the log, and only after the service has been started" {
  each_row check_path <<'END'
    :                | web:2                   |              | web.prev=web:1
    :                | web:1                   | --restart    | web.prev=web:1
    :                | --env=FAKE=exit-1 web:2 |              | web.failed=web:2
    :                | --env=FAKE=exit-1 web:2 | --surge      | web.surge=web:2
    kill_replacement | web:1                   |              | web.failed=web:2
    make_unmanaged   | --env=FAKE=exit-1 web:2 | --adopt      | web.failed=web:2
    on_docker --nth=1 --after 'start *' 'signal_script TERM' | web:2 | | web.failed=web:2
END
}

@test "a failed container is kept once, and a surge container does not hide the one that was replaced" {
  name_logs
  write_service web '--restart=always --env=FAKE=exit-1 checked:1'
  web
  # With an alias, the surge container is not promoted.
  write_service web '--restart=always --network-alias=www web:2'
  on_docker --after 'create *' 'put "$id.created" "$(date --utc +%FT%T.%NZ)"' # the fake's own fractions are counters
  web --surge
  web --keep-surge
  web --end-surge
  assert_kept web.failed=checked:1 web.surge=web:2 web.prev=web:1

  previous --previous=1
  assert_equal web.prev=web:1 "$output"
  previous --previous=3
  assert_equal web.failed=checked:1 "$output"
  previous --previous=4
  assert_status 3
  assert_equal 'the oldest kept log of web is --previous=3' "$output"
}

check_failure() { # FAULT MESSAGE
  restore_host deployed
  eval "$1"
  deploy '--restart=always web:2'
  assert_containers web:running:always:web:2
  previous --previous=1
  assert_output "$2"
}

@test "a log that cannot be kept does not fail the deployment" {
  each_row check_failure <<'END'
    on_docker 'logs *' 'fail cannot read' | cannot read
    on_docker 'logs *' 'exit 124'         | has not finished within 5 s
    write_file "$logs"                    | no log of a previous container of web has been kept
END
}

@test "the oldest logs are deleted, and those of a service that left 30 days ago" {
  local number
  for number in {0..9}; do
    write_file "$logs/shop/web/2000$number-id" "$number"
  done
  write_file "$HERD_ROOT/var/lib/herd/owners/shop/services/quiet"
  mkdir "$logs"/shop/{quiet,expired,recent}
  touch --date='31 days ago' "$logs"/shop/{quiet,expired}
  touch --date='29 days ago' "$logs/shop/recent"
  name_logs
  deploy '--restart=always web:2'
  assert_kept {1..9} web.prev=web:1
  assert_equal 'quiet recent web' "$(cd "$logs/shop" && echo *)"
}
