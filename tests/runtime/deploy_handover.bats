#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# What a host reports and does so that a route, a port or a volume can pass to another service.
load harness
load deploy

UPLOADS="--mount=type=bind,source=$HERD_ROOT/srv/uploads,target=/media"

setup_file() {
  new_locked_host
  docker fake image app:1
  mkdir -p "$HERD_ROOT/srv/uploads"
  write_service web "--restart=always --publish=10.0.0.1:80:8080/tcp --publish=0.0.0.0:90-95:90-95/udp $UPLOADS app:1"
  write_service direct '--restart=always app:1' 'host_network_ports=(53/udp 70-71/tcp)'
  write_service lb '--restart=always app:1'
  local name
  for name in web direct lb; do
    run_script core/$name.sh
    assert_status 0
  done
  mkdir -p "$STATE/data/lb" "$RELEASES"/{R,services}
  save_host deployed
}

setup() { restore_host deployed; }

check_blockers() { # FLAGS SETTINGS BLOCKER
  write_service new "$1 app:1" "$2"
  deploy probe '' '' R 'service:new=core/new.sh --dry-run'
  if [[ -z ${3-} ]]; then
    assert_report service new '"health":"absent","action":"add"'
  else
    assert_report_has service new "\"blockers\":[\"$3\"]"
  fi
}

@test "a service reports the ports and volumes that it would take from another one" {
  local volume="directory $HERD_ROOT/srv/uploads 0:0 0755 volume=uploads"
  each_row check_blockers <<END
    --publish=10.0.0.1:80:80/tcp    |                                             | web port 80/tcp
    --publish=0.0.0.0:80:80/tcp     |                                             | web port 80/tcp
    --publish=10.0.0.9:80:80/tcp    |                                             |
    --publish=10.0.0.1:80:80/udp    |                                             |
    --publish=10.0.0.1:8080:80/tcp  |                                             |
    --publish=10.0.0.1:95:1/udp     |                                             | web port 95/udp
    --publish=10.0.0.1:71:1/tcp     |                                             | direct port 71/tcp
    --network=host                  | host_network_ports=(79-81/tcp)              | web port 80/tcp
    $UPLOADS | directories() { $volume; }                  | web volume uploads
    $UPLOADS | directories() { $volume read-only; }        |
    $UPLOADS | directories() { $volume other-writers; }    |
    $UPLOADS | directories() { $volume shared=new,web; }   |
END
  docker stop web
  check_blockers --publish=10.0.0.1:80:80/tcp ''
}

@test "a directory is handed over only after its previous service has released it" {
  write_file "$HERD_ROOT/srv/.uploads.herd-volume" 'shop web ops1'
  write_service new "$UPLOADS app:1" "directories() { directory $HERD_ROOT/srv/uploads 0:0 0755 volume=uploads; }"
  run_script core/new.sh --allow-data-change=uploads
  assert_status 2
  assert_output 'web still writes to'
  docker stop web
  run_script core/new.sh --allow-data-change=uploads
  assert_status 0
  assert_file "$HERD_ROOT/srv/.uploads.herd-volume" 'shop new ops1'
}

@test "a stopped or withdrawn service stays stopped" {
  ln -s "$RELEASES/R" "$RELEASES/services/web"
  ln -s "$RELEASES/R" "$RELEASES/services/direct"
  deploy stop R ops web
  assert_status 0
  deploy withdraw direct
  assert_status 0
  assert_containers web:exited:no:app:1 direct:exited:no:app:1 lb:running:always:app:1
  assert_link "$RELEASES/services/web" "$RELEASES/R" # a rollback needs it
  [[ ! -L $RELEASES/services/direct ]] || fail "the boot unit would start it"

  docker run --detach --name=stranger app:1
  deploy stop R ops stranger
  refute_called 'docker stop *'
}

@test "a proxy reports its routes, the backends that change, and what it holds" {
  write_table "$TABLE" connection=a shared=b literal=c plain=d
  write_table "$GENERATED/haproxy/lb.routes" sticky=a shared=b literal=c next-port=d
  write_file "$STATE/data/lb/held" '^:81$' 'not a pattern'
  local members='"routes":["a a web","b b web wiki","c c","d d web"],"changes":["d"],"held":["^:81$"]'
  stub sleep 'SECONDS=$((SECONDS + 60))'
  deploy probe '' '' R
  assert_report_has route_table lb "$members,\"needs_planner\":"

  deploy withdraw lb
  deploy probe '' '' R
  refute_output route_table
}

check_lost_targets() { # ROUTES NEXT_ROUTES LOSERS
  write_file "$WORK/routes" "before ${1//; /$'\n'before }" "after ${2//; /$'\n'after }"
  assert_equal "${3-}" "$(awk -f "$repository/runtime/proxy/lost_targets.awk" "$WORK/routes" | sort | xargs)"
}

@test "the targets that lose requests" {
  each_row check_lost_targets <<'END'
    a.test a web              | a.test a web; a.test/media m media | web
    a.test a web              | a.test a web; a.test/media m web   |
    a.test a web              | a.test a web; b.test b wiki        |
    a.test a web              | a.test a web canary                |
    a.test a web canary       | a.test a web                       | canary
    a.test/x/y a web          | a.test/x a web                     |
    *.test a web              | *.test a web; a.test b wiki        | web
    */api a api               | */api a api; a.test b wiki         | api
    * a web                   | * a web; :81 b wiki                |
    :81 a web; * b web        | * b web                            | web
END
  write_table "$TABLE" plain
  write_table "$GENERATED/haproxy/lb.routes" wiki
  deploy probe '' '' R
  assert_report_has route_table lb '"losers":["web"],"gainers":["wiki"]'
}

@test "only the planner can open a new address of an app" {
  local listener='pattern :5432 backend=port:5432 targets=store' next=$GENERATED/haproxy/lb.routes
  write_table "$TABLE" plain
  write_table "$next" plain
  printf '%s\n' "$listener" 'address :5432' >>"$next"
  deploy probe '' '' R
  assert_output '"needs_planner":"the clients of an app need its new port 5432;'

  echo "$listener" >>"$TABLE"
  deploy probe '' '' R
  refute_output needs_planner
}

@test "holds add up until they are released, and survive a proxy that is not running" {
  use_fake_haproxy
  set_haproxy state=exited
  deploy hold lb '^b$'
  deploy hold lb '^a$' '^b$'
  assert_status 0
  assert_file "$STATE/data/lb/held" $'^a$\n^b$'
  deploy end_holds lb
  assert_file "$STATE/data/lb/held" ''
}

@test "a pattern that the running proxy rejects is not stored" {
  use_fake_haproxy
  deploy hold lb '^a$' '^b[.]c$'
  assert_status 0
  deploy end_holds lb
  assert_status 0
  rm "$STATE/data/lb/held"

  set_haproxy rejects_patterns=
  deploy hold lb '^a$'
  assert_status 1
  assert_output 'cannot hold'
  refute_file "$STATE/data/lb/held"
}
