#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The operations with which the playbook orders and verifies its updates.
load harness
load deploy

setup() {
  new_locked_host
  stub sleep 'SECONDS=$((SECONDS + 100))'
  mkdir -p "$RELEASES/services" "$STATE/data/lb"
  local name
  for name in web lb; do
    write_file "$OWNER/services/$name"
    write_file "$RELEASES/R/core/$name.sh" "cat $FAKE/$name.checks"
    write_file "$FAKE/$name.checks"
    ln -s "$RELEASES/R" "$RELEASES/services/$name"
  done
}

# fail_check NAME MESSAGE
fail_check() {
  printf '{"kind":"check","resource":"web","name":"%s","failed":true,"summary":"%s"}\n' "$@" >>"$FAKE/web.checks"
}

@test "services start by depth, and then by name and number" {
  deploy order 'app db' web10 db web2
  assert_equal 'db web2 web10 app' "${stdout//$'\n'/ }"
  deploy order 'a b' 'b a'
  assert_status 2
}

@test "only a new failure of a service counts" {
  fail_check space '91% full'
  deploy note_failures web absent
  assert_output '91% full'
  fail_check space '92% full'
  deploy verify_services 0 web
  assert_status 0

  fail_check queue stalled
  deploy verify_services 5 web
  assert_status 1
  assert_equal "$(tail -n 1 "$FAKE/web.checks")" "$stdout"
  deploy note_failures web # the run is repeated
  deploy verify_services 0 web
  assert_status 1
  sed -i /queue/d "$FAKE/web.checks"
  deploy verify_services 0 web
  refute_file "$RELEASES/unverified-web"

  rm "$FAKE/web.checks" # the script fails
  deploy verify_services 0 web
  assert_status 1
}

check_routes() { # ENTRY EXCUSED STATUS
  deploy verify_routes 0 "$2" "$1"
  assert_status "$3"
}

@test "only a new failure of an expected route or server counts" {
  write_table "$TABLE" plain={dead,dies,half}
  write_table "$GENERATED/haproxy/lb.routes" plain={dead,dies,half}
  use_fake_haproxy
  set_haproxy 'servers=dead/ops1 dies/ops1 half/ops1 half/ops2' dead/ops1.health=DOWN
  deploy note_failures lb
  set_haproxy {dies/ops1,half/ops2}.health=DOWN
  each_row check_routes <<'END'
    lb/dead/ |              | 0
    lb/dies/ |              | 1
    lb/half/ |              | 1
    lb       | lb/dies,ops2 | 0
END
}

@test "a server of a working route gets time to return" {
  write_table "$TABLE" plain=half
  write_table "$GENERATED/haproxy/lb.routes" plain=half
  use_fake_haproxy
  set_haproxy 'servers=half/ops1 half/ops2'
  deploy note_failures lb
  set_haproxy half/ops2.health=DOWN
  stub sleep 'SECONDS=$((SECONDS + 10)); ((SECONDS < 60)) || echo "ha[half/ops2.health]=UP" >>"$FAKE/haproxy"'
  deploy verify_routes 30 '' lb
  assert_status 1
  deploy verify_routes 120 '' lb
  assert_status 0
}
