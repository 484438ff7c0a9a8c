#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# The `drift_check`, with which a program asks for a new container.
load service

checks='drift_check=(5 compare); declared_checks() { run_check other 5 unrelated; }'

setup_file() {
  new_host
  add_images
  deploy '--restart=always checked:1' "$checks"
  save_host deployed
}

setup() { restore_host deployed; }

check_plan() { # HEALTH STATUS LINE...
  restore_host deployed
  docker fake set web "health=$1"
  on_docker 'exec * compare' "echo a restart is pending; echo details; exit $2"
  web --dry-run
  assert_log "${@:3}"
  refute_called 'docker exec * unrelated'
}

@test "only status 1 of a healthy container is drift" {
  each_row check_plan <<'END'
    healthy   | 0 | keep
    healthy   | 1 | replace | a restart is pending
    healthy   | 2 | keep
    starting  | 1 | keep
    unhealthy | 1 | keep
END
}

@test "a new container repairs drift, and has some time for that" {
  local id
  id=$(docker fake get web id)
  on_docker --nth=1 'exec * compare' 'exit 1'
  on_docker --nth=2 'exec * compare' 'exit 2'
  web
  assert_status 0
  [[ $(docker fake get web id) != "$id" ]] || fail "the container was kept"
}

@test "a new container that keeps its drift is rolled back" {
  write_service web '--restart=always --env=A=1 checked:1' "$checks"
  on_docker 'exec * compare' 'echo A has no effect; exit 1'
  web --wait=3
  assert_status 1
  assert_output 'container web fails its `drift_check`: A has no effect' 'the previous container is running again'
}
