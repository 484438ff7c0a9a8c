# shellcheck shell=bash
# shellcheck disable=SC2154 # harness.bash sets `stdout`
# What the tests of service/ share. Their service is `web`.
load harness

# The images web:1 and web:2 have no health check, and checked:1 has one.
add_images() {
  docker fake image web:1
  docker fake image web:2
  docker fake image checked:1 has_check=yes
}

# web [OPTION...]: runs the service's script.
# shellcheck disable=SC2120 # the tests pass options
web() { run_script core/web.sh "$@"; }

# deploy WORDS [SETTINGS]: writes the script, and runs it successfully.
deploy() {
  write_service web "$@"
  web
  assert_status 0
}

# assert_log LINE...: the standard output has exactly these lines, apart from the prefix and the indentation.
assert_log() {
  local IFS=$'\n' text=${stdout//'ops1 web: '/}
  assert_equal "$*" "${text//$'\n  '/$'\n'}"
}

# assert_web_report MEMBERS: the standard output is one report about the service, with exactly these further members,
# apart from the uptime.
assert_web_report() {
  local report
  report=$(sed 's/,"uptime_seconds":"[0-9]*"//' <<<"$stdout")
  assert_equal "{\"kind\":\"service\",\"resource\":\"web\"${1:+,}$1}" "$report"
}

# The last run has changed no container.
assert_untouched() { refute_called 'docker @(create|update|stop|start|restart|rename|rm) *'; }
