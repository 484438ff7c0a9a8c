#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# Health checks with a command, which the script runs itself because Docker's result may be old.
load service

setup_file() {
  new_host
  add_images
  deploy '--restart=always checked:1' 'drift_check=(5 compare)'
  save_host deployed
}

setup() { restore_host deployed; }

count_checks() { calls 'docker exec * health-check' | grep -c . || true; }

check_report() { # FIELDS HEALTH CHECKS
  restore_host deployed
  # shellcheck disable=SC2086 # several fields
  docker fake set web $1
  web --status --json
  assert_output "\"health\":\"$2\""
  assert_equal "$3" "$(count_checks)"
}

@test "the status has the present result, whatever Docker has found last" {
  each_row check_report <<'END'
    health=healthy real_health=unhealthy                                | unhealthy | 3
    health=unhealthy real_health=healthy                                | healthy   | 2
    health=starting real_health=healthy                                 | healthy   | 2
    health=starting real_health=unhealthy                               | starting  | 4
    health=starting real_health=unhealthy check_timing=0                | starting  | 4
    health=starting real_health=unhealthy started=2020-01-01T00:00:00Z  | unhealthy | 4
    health=healthy state=exited                                         | exited    | 0
END
}

@test "a check is repeated, but not for as long as an image likes" {
  on_docker --nth=1 'exec * health-check' 'exit 1'
  web --status
  assert_status 0
  refute_output 'health check output'

  docker fake set web real_health=unhealthy 'check_timing=0 999000000000000 999999'
  stub timeout 'log_call timeout "$@"; while [[ $1 == -* ]]; do shift; done; "${@:2}"'
  web --status
  assert_status 3
  assert_called 'timeout * 61 docker exec * health-check'
  (($(count_checks) <= 12)) || fail "the check has run $(count_checks) times"
}

check_command() { # FIELDS COMMAND
  restore_host deployed
  # shellcheck disable=SC2086 # several fields
  docker fake set web $1
  on_docker 'exec *' 'printf "[%s]" "${@:4}" >"$FAKE/command"'
  web --status
  assert_equal "$2" "$(<"$FAKE/command")"
}

@test "the command is the one that Docker runs" {
  each_row check_command <<'END'
    check_test=CMD,test,a+%2C,,                   | [test][a ,][]
    check_test=CMD-SHELL,a+b,                     | [/bin/sh][-c][a b]
    check_test=CMD-SHELL,a+b, shell=bash,-e,-c,   | [bash][-e][-c][a b]
END
}

@test "a deployment does not wait for Docker's first check" {
  write_service web '--restart=always --env=FAKE=starting checked:1'
  on_docker --after 'start *' 'put "$id.real_health" healthy'
  web
  assert_status 0
  refute_called 'docker start *.prev'
}

@test "a container that passes at once and then crashes is rolled back" {
  write_service web '--restart=always --env=FAKE=starting checked:1'
  on_docker --after 'start *' 'put "$id.real_health" healthy'
  on_docker --nth=1 --after 'exec * health-check' 'put "$id.restarts" 1'
  web
  assert_status 1
  assert_output 'the previous container is running again'
}

@test "a container that has failed since Docker's last check fails the script, which shows the output" {
  on_docker 'exec * health-check' 'echo no answer; exit 1'
  web --wait=1
  assert_status 1
  assert_output 'state: running, health unhealthy' '| no answer'
}

@test "drift is found before Docker's first check" {
  docker fake set web health=starting real_health=healthy
  on_docker 'exec * compare' 'echo a restart is pending; exit 1'
  web --dry-run
  assert_log replace 'a restart is pending'
}
