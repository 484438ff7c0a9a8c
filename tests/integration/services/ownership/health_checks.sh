#!/usr/bin/env bash
# Runs on the virtual host of ownership.sh, with its source.
set -euo pipefail
# shellcheck source=tests/integration/services/ownership/caller.sh
source "$(dirname "${BASH_SOURCE[0]}")/caller.sh"

core=$sent/tree/core
export HERD_SECRETS=$sent/secrets
checked() { printf 's|^  mounts \\{ "/data".*|&\\n  health { start_period = 2s, interval = 1h, %s }|' "$1"; }
inspect() { "$docker" container inspect --format "$1" db; }
assert_health() {
  call 0 probe '' '' "$release" 'service:db=core/db.sh --status'
  reported ".health == \"$1\""
}

log "a command changes nothing else in the container, and needs no shell"
import_image tiny --change 'VOLUME /anonymous'
compile production
expect 0 "$core/db.sh"
in_db 'echo row >/anonymous/table'
settings() {
  inspect '{{json .}}' | jq --sort-keys '{Config, HostConfig, networks: .NetworkSettings.Networks | keys}
    | del(.Config.Healthcheck, .Config.Labels, .Config.Hostname)
    | del(.HostConfig.Mounts[] | select(.Type == "volume"))'
}
before=$(settings)
# shellcheck disable=SC2016 # no shell may expand it
compile production "$(checked 'command = ["/busybox", "test", "$A \& \\"b\\"", "!=", ""]')"
expect 0 "$core/db.sh"
format='{{.Config.Healthcheck.Interval}} {{index .Config.Healthcheck.Test 0 }} {{index .Config.Healthcheck.Test 3}}'
[[ $(inspect "$format") == "1h0m0s CMD \$A & \"b\"" ]] ||
  fail "wrong health check: $(inspect '{{json .Config.Healthcheck}}')"
diff <(echo "$before") <(settings) || fail "the container has other settings"
[[ $(inspect '{{.Id}}') == "$(inspect '{{.Config.Hostname}}')"* ]] || fail "the host name is that of the template"
[[ $("$docker" ps --all --format '{{.Names}}') == db && $("$docker" volume ls --quiet | wc -l) == 1 ]] ||
  fail "the template remains"
assert_row /anonymous/table
expect 0 "$core/db.sh" --status

log "a failing command is rolled back"
compile production "$(checked 'command = ["/busybox", "false"]')"
expect 1 "$core/db.sh" --wait 3
logged "the previous container is running again"

log "the status has the present result of a command, and a command that hangs is killed"
echo 'exit 0' >/srv/rows/check
compile production "$(checked 'command = ["/busybox", "sh", "/data/check"], timeout = 2s, retries = 1')"
expect 0 "$core/db.sh" --wait 20
assert_health healthy
echo 'echo out of order; exit 1' >/srv/rows/check
expect 3 "$core/db.sh" --status
logged "out of order"
echo '/busybox sleep 4321' >/srv/rows/check
assert_health unhealthy
[[ $("$docker" top db) != *4321* ]] || fail "the check is still running"

log "an HTTP check sends its path and host name"
cat >/srv/rows/respond <<'END'
request=''
while read -r line && [ "${#line}" -gt 1 ]; do request="$request$line"; done
case $request in
  'GET /up?deep=1 '*'Host: shop.example.com'*) [ -e /data/broken ] && status=500 || status=204 ;;
  *) status=404 ;;
esac
printf 'HTTP/1.1 %s X\r\n\r\n' "$status"
END
server='s|"sleep", "9999"|"nc", "-ll", "-p", "5432", "-e", "/busybox", "sh", "/data/respond"|'
import_image tiny --change 'HEALTHCHECK CMD ["/missing"]'
compile production "$server; $(checked 'path = "/up?deep=1"')"
expect 1 "$core/db.sh" --wait 3
logged 'returned "HTTP/1.1 404 X"'
logged "the previous container is running again"
compile production "$server; $(checked 'path = "/up?deep=1", host = "shop.example.com"')"
expect 0 "$core/db.sh"
assert_health healthy

log "status runs the check again"
touch /srv/rows/broken
expect 3 "$core/db.sh" --status
assert_health unhealthy
expect 1 "$core/db.sh" --wait 2

log "a TCP check is not satisfied by Docker's proxy on a published port"
published='s/, publish = false//'
compile production "$published; $(checked 'protocol = "TCP"')"
expect 1 "$core/db.sh" --wait 3
logged "cannot connect"
compile production "$published; $server; $(checked 'protocol = "TCP"')"
expect 0 "$core/db.sh"

log "a server that never responds"
compile production "${server/\"sh\", \"\/data\/respond\"/\"sleep\", \"99\"}; $(checked 'timeout = 500ms')"
expect 1 "$core/db.sh" --wait 3
logged "no response within 500 ms"
