#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The host's side of the alerts: the report as metrics, its timer, and the operations that run the notifier.
load harness
load deploy

units=$HERD_ROOT/etc/systemd/system

setup() { new_locked_host; }

check_metric() { # REPORT METRIC
  assert_equal "${2-}" "$(awk -v status=0 -f "$repository/runtime/prometheus/metrics.awk" <<<"{$1}
{$1}")"
}

@test "what herdc status counts as a failure becomes a metric, once" {
  each_row check_metric <<'END'
    "kind":"service","resource":"a","health":"running","action":"replace"       | herd_healthy{service="a",message=""} 1
    "kind":"service","resource":"a","health":"crash loop" | herd_healthy{service="a",message="a is in a crash loop"} 0
    "kind":"service","resource":"a","health":"absent"     | herd_healthy{service="a",message="a is absent"} 0
    "kind":"service","resource":"a","health":"stopped"    | herd_stopped{service="a"} 1
    "kind":"service","resource":"a","error":"e"    | herd_healthy{service="a",message="a cannot be examined: e"} 0
    "kind":"agent","resource":"a","health":"down"  | herd_healthy{service="a",message="a is down"} 0
    "kind":"files","resource":"ops1","is_drained":true                | herd_host_drained 1
    "kind":"files","resource":"ops1","is_drained":true,"is_expected_back":true | herd_host_drained 0
    "kind":"container","resource":"docker","error":"e" | herd_report_failed{message="cannot be examined: e"} 1
    "kind":"container","resource":"stray","health":"running"          |
    "kind":"check","resource":"a","name":"c"                          |
END
}

@test "a job is unhealthy until it succeeds again, and while its timer is stopped" {
  local job='"kind":"service","resource":"j","health"' metric='herd_healthy{service="j",message'
  check_metric "$job"':"succeeded","last_run":"T"' "$metric"'=""} 1'
  check_metric "$job"':"running","last_run":"T (exit code 1)"' "$metric"'="j failed at T (exit code 1)"} 0'
  check_metric "$job"':"overdue","last_run":"T"' "$metric"'="j is overdue"} 0'
  grep -q '"the timer is stopped' "$repository/runtime/job/timer.sh"
  check_metric "$job"':"scheduled","changes":["the timer is stopped or disabled"]' \
    "$metric"'="j is overdue, because its timer does not work"} 0'
}

@test "the message of a service that is not healthy names the memory limit" {
  check_metric '"kind":"service","resource":"a","health":"exited"}
{"kind":"check","resource":"a","name":"memory","failed":true,"summary":"limit of 32MiB"' \
    'herd_check_failed{service="a",check="memory",subject="",message="a: limit of 32MiB"} 1
herd_healthy{service="a",message="a has exited; limit of 32MiB"} 0'
}

@test "a degraded array is a failed check of the host" {
  grep -q '"the RAID array ' "$repository/runtime/deploy/reinstall.sh"
  check_metric '"kind":"os","resource":"ops1","drift":["the RAID array md0 is degraded"]' \
    'herd_check_failed{service="",check="raid",subject="arrays",message="a RAID array is degraded"} 1'
}

@test "the message of a container stays inside its label" {
  local text=$'\\"} 1\nup 0 \\u0041 ,"name":"x\\'
  run_bash common/outcomes 'start_reports; report_check a c "" "$1"' "$text"
  check_metric "${stdout:1:-1}" \
    'herd_check_failed{service="a",check="c",subject="",message="a: \\\"} 1?up 0 \\u0041 ,\"name\":\"x\\"} 1'
}

@test "the timer is installed once, started again if it has stopped, and removed with the alerts" {
  local code='load_project; set_host ops1; read_own_history; prepare_report_timer ops "$1"; echo "${#setup_changes[@]}"'
  mkdir -p "$HERD_ROOT/run/systemd/system"
  run_bash prepare/report_timer "$code" 30
  grep -qx "ExecStart=.*/tree/shop/machines/ops/report.sh" "$units/herd-shop.report.service"
  grep -qx "OnUnitInactiveSec=30" "$units/herd-shop.report.timer"
  assert_called 'systemctl restart herd-shop.report.timer'
  assert_file "$HERD_ROOT/etc/tmpfiles.d/herd-shop.conf" "d $HERD_ROOT/run/herd-reports/shop 0755 root root"
  run_bash prepare/report_timer "$code" 30
  assert_equal 0 "$stdout"

  stub systemctl 'log_call systemctl "$@"; [[ $1 != is-active ]]'
  run_bash prepare/report_timer "$code" 30
  assert_called 'systemctl restart herd-shop.report.timer'

  run_bash prepare/report_timer "$code" ''
  assert_called 'systemctl disable --quiet --now herd-shop.report.timer'
  refute_file "$units/herd-shop.report.service"
  refute_file "$HERD_ROOT/etc/tmpfiles.d/herd-shop.conf"
}

@test "the notifier runs only in a running container of this deployment" {
  docker fake image app:1
  docker run --detach --name=stranger app:1
  deploy notify 5 stranger program
  assert_status 3
  refute_called 'docker exec *'

  write_service notifier app:1
  run_script core/notifier.sh
  on_docker 'exec *' 'cat "$HERD_ROOT/run/herd/shop.test-alert"; exit 3'
  deploy test_alerts 5 notifier program
  assert_status 1
  assert_called 'docker exec * program await-test 5'
  [[ $stderr =~ ^[0-9]+$ ]] || fail "the test alert was not requested: $stderr"
  refute_file "$HERD_ROOT/run/herd/shop.test-alert"
}

# report: runs report.sh with a probe that prints $FAKE/reports, and sets `probes` to the number of probes so far.
report() {
  run_bash prometheus/report 'run_probe() { echo >>"$FAKE/probes"; cat "$FAKE/reports"; }; group=ops; report_main'
  assert_status 0
  probes=$(wc -l <"$FAKE/probes")
}

set_probed_health() { write_file "$FAKE/reports" "{\"kind\":\"service\",\"resource\":\"web\",\"health\":\"$1\"}"; }

start_reporting() {
  docker fake image app:1
  docker run --detach --name=web --label=org.herdc.service=web app:1
  set_probed_health healthy
  report
}

@test "a report without a failure is repeated three times, and one with a failure is not" {
  local metrics=$HERD_ROOT/run/herd-reports/shop/report.prom counts=''
  start_reporting
  set_probed_health unhealthy
  write_file "$HERD_ROOT/run/herd/shop.test-alert" 7
  chmod 0750 "$HERD_ROOT/run/herd"
  report
  grep -q '^herd_healthy.* 1$' "$metrics"
  grep -q '^herd_test{request="7"}' "$metrics"
  assert_equal 750 "$(stat --format=%a "$HERD_ROOT/run/herd")"
  for _ in 1 2 3 4; do
    report
    counts+=$probes
  done
  assert_equal 1123 "$counts"
  grep -q '^herd_healthy.* 0$' "$metrics"
}

# version_of FILE=DIGIT...: prints the version of `web` in a release whose files have such checksums.
version_of() {
  local entry lines=()
  for entry in "$@"; do
    lines+=("$(printf "${entry#*=}%.0s" {1..64})  ${entry%=*}")
  done
  write_file "$RELEASES/services/web/SHA256SUMS" "${lines[@]}"
  report
  sed -n 's/^herd_version{service="web"} //p' "$HERD_ROOT/run/herd-reports/shop/report.prom"
}

@test "the version of a service depends only on the files that all of its hosts share" {
  local first
  start_reporting
  first=$(version_of core/web.sh=1 core/web/etc/a=f)
  [[ $first =~ ^[0-9]+$ ]]
  assert_equal "$first" "$(version_of core/web.sh=1 core/web/etc/a=f core/web.hosts/ops1/a=2 core/web-2.sh=3)"
  [[ $(version_of core/web.sh=2 core/web/etc/a=f) != "$first" ]]
  [[ $(version_of core/web.sh=1 core/web/etc/a=e) != "$first" ]]
}

@test "a report tells whether a command has locked the host" {
  local metrics=$HERD_ROOT/run/herd-reports/shop/report.prom
  start_reporting
  grep -qx 'herd_deploying 1' "$metrics"
  rm "$LOCK"
  report
  assert_equal 0 "$(grep -c herd_deploying "$metrics")"
}

check_change() { # CODE PROBES
  restore_host reporting
  eval "$1" >/dev/null
  report
  assert_equal "$2" "$probes"
}

@test "a change of the host is reported at once" {
  start_reporting
  save_host reporting
  each_row check_change <<'END'
    docker run --detach --name=task app:1                      | 1
    docker stop web                                            | 2
    docker restart web                                         | 2
    docker fake set web health=unhealthy                       | 2
    fail_docker 'ps *'                                         | 2
    write_file "$HERD_ROOT/var/lib/herd/owners/shop/drained"   | 2
END
}
