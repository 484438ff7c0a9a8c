#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# Services on several hosts: the rolling-update gate, waiting for peers, leaving, and changing the members.
load service

ensemble='hosts=(ops1 ops2 ops3) ready_port=2181 settle_seconds=0'
gated="$ensemble gate=(gate) gate_image=web:1 leader_check=(is-leader)"
run_flags='--restart=always --network=host'

setup_file() {
  new_host
  add_images
  write_service web "$run_flags web:1" "$gated"
  save_host empty
  web
  assert_status 0
  assert_gate data join works
  save_host deployed
}

setup() { restore_host deployed; }

# gate_says OPERATION STATUS
gate_says() { on_docker "run * $1 web ops1 *" "echo 'ops2 is down'; exit $2"; }

# assert_gate OPERATION...: the last run has asked the gate for exactly these.
assert_gate() {
  local call operations=''
  while read -r call; do
    call=${call%% web ops1 *}
    operations+=" ${call##* }"
  done < <(calls 'docker run *--entrypoint=gate *')
  assert_equal "$*" "${operations# }"
}

check_gate() { # HOST WORDS RULE OPTION STATUS OPERATIONS CONTAINERS MESSAGE
  restore_host "$1"
  write_service web "$run_flags $2" "$gated"
  eval "$3"
  web ${4:+"$4"}
  assert_status "$5"
  assert_gate "$6"
  assert_containers "$7"
  assert_output "$8"
}

@test "the gate decides about a first start" {
  each_row check_gate <<'END'
    empty | web:1 | gate_says data 3 | | 2 | data      | | nothing was changed: ops2 is down
    empty | web:1 | gate_says join 1 | | 3 | data join | | not started: ops2 is down; use --skip-gate=web to start it
END
}

@test "the gate decides about a replacement, and learns its outcome" {
  local old=web:running:always:web:1 new=web:running:always:web:2
  each_row check_gate <<END
    deployed | web:1 | docker stop web  |         | 0 | data       | $old | web: restart
    deployed | web:2 | gate_says take 3 |         | 3 | data take  | $old | update postponed: ops2 is down
    deployed | web:2 | gate_says take 3 | --skip-gate=web | 0 | data works | $new | not waiting for the other members
    deployed | web:2 | on_docker --nth=1 'stop *' 'signal_script HUP' | | 1 | data take back | $old | interrupted
END
}

@test "the lock is held until the gate releases it, also across runs" {
  write_service web "$run_flags web:2" "$gated"
  gate_says works 3
  web --gate-wait=7
  assert_status 3
  assert_output 'replace (rolling)' 'still holding the rolling-update lock: ops2 is down'
  assert_called 'docker run *--network=host --env=HERD_IS_LEADER=true * take web ops1 * 7 ops1@10.0.0.1:2181,ops2@*'
  assert_file "$HERD_ROOT/var/lib/herd/roll/web" waits

  web --status --json
  assert_output '"unfinished":true' '"leader":true'

  clear_docker_rules
  web
  assert_status 0
  assert_gate works
  assert_untouched
}

@test "a gated member waits for missing peers, and is rolled back once they are there" {
  write_service web "$run_flags --env=FAKE=unhealthy checked:1" "$gated"
  write_file "$FAKE/reachable" 10.0.0.2:2181
  web --wait=0 --json
  assert_status 3
  assert_web_report '"waiting":"1 of 3 hosts are reachable on port 2181, but not ops3"'
  assert_containers web.prev:exited:no:web:1 web:running:always:checked:1

  write_file "$FAKE/reachable" 10.0.0.{2,3}:2181
  web --wait=0
  assert_status 1
  assert_gate failed
  assert_containers web:running:always:web:1 web.failed:exited:no:checked:1
}

@test "without a gate, missing peers are no excuse, and --require-peers postpones the update" {
  write_service web "$run_flags --env=FAKE=unhealthy checked:1" "$ensemble"
  web --wait=0 --require-peers
  assert_status 3
  assert_output 'update postponed: port 2181 is unreachable on ops2 ops3'
  assert_containers web:running:always:web:1

  web --wait=0
  assert_status 1
  assert_output 'the previous container is running again'
}

check_broken() { # STATE IS_BROKEN
  restore_host deployed
  write_service web "$run_flags --env=FAKE=unhealthy checked:1" "$gated"
  web --wait=0 --skip-gate=web # it waits for its peers
  docker rm web.prev
  eval "docker fake set web $1"
  web --status --json
  assert_equal "$2" "$(grep -q '"broken":true' <<<"$stdout" && echo yes || echo no)"

  write_service web "$run_flags web:2" "$gated"
  web
  assert_status 0
  assert_gate data take works
  assert_equal "$2" "$([[ -n $(calls 'docker run *--env=HERD_IS_BROKEN=true * take *') ]] && echo yes || echo no)"
}

@test "the gate learns whether a member is broken" {
  local recently
  recently=started=$(date --utc +%FT%T.0Z)
  each_row check_broken <<END
    health=unhealthy                                      | yes
    health=healthy                                        | no
    health=starting $recently                             | no
    health=starting $recently restarts=3                  | yes
    health=starting $recently restarts=3 state=restarting | yes
END
}

check_after_crash() { # HEALTH SECONDS IS_BROKEN
  docker fake set web "health=$1" restarts=1 "started=$(date --utc --date="$2 seconds ago" +%FT%T.0Z)"
  web --status --json
  assert_equal "$3" "$(jq -r 'if .broken then "yes" else "no" end' <<<"$stdout")"
}

@test "a member that has crashed once is broken only if it stays down for longer than an election" {
  write_service web "$run_flags --env=FAKE=unhealthy --health-start-period=120s checked:1" "$gated"
  web --wait=0 --skip-gate=web
  each_row check_after_crash <<'END'
    starting | 0  | no
    starting | 25 | yes
    healthy  | 25 | no
END
}

@test "a stopped member is not broken, although Docker calls it unhealthy" {
  write_service web "$run_flags checked:1" "$gated"
  web
  docker fake set web state=exited health=unhealthy
  web --status --json
  assert_equal null "$(jq .broken <<<"$stdout")"
}

@test "a repaired member that lacks a quorum is kept, and leaves the lock to the others" {
  write_service web "$run_flags --env=FAKE=unhealthy checked:1" "$gated"
  web --wait=0
  docker rm web.prev
  write_file "$FAKE/reachable" 10.0.0.{2,3}:2181
  write_service web "$run_flags --env=FAKE=unhealthy checked:1 repaired" "$gated"
  web --wait=0 --lacks-quorum
  assert_status 3
  assert_gate data take back
  assert_containers web.prev:exited:no:checked:1 web:running:always:checked:1
}

@test "--require-peers does not postpone the update of a broken member" {
  write_service web "$run_flags checked:1" "$ensemble"
  web
  docker fake set web health=unhealthy
  write_service web "$run_flags web:2" "$ensemble"
  web --require-peers
  assert_status 0
}

@test "--break-lock" {
  gate_says break 0
  web --break-lock
  assert_log 'the rolling-update lock is released; ops2 is down'
}

check_former_host() { # OPTION STATUS MESSAGE
  web ${1:+"$1"}
  assert_status "$2"
  assert_output "$3"
  assert_untouched
}

@test "a former host removes its container only with --leave and the gate's approval" {
  check_former_host --leave 2 'ops1 is still a host of web; remove it from the source first'
  write_service web "$run_flags web:1" "$gated hosts=(ops2 ops3) former_hosts=(ops1)"
  gate_says leave 3
  each_row check_former_host <<'END'
            | 3 | still has its container; run core/web.sh --leave
    --leave | 3 | web was not removed: ops2 is down; use --skip-gate=web to remove it anyway
END

  web --leave --skip-gate=other
  assert_status 3
  web --leave --skip-gate=web
  assert_status 0
  assert_gate leave
  assert_log 'removed; data is kept'
  assert_containers
  refute_file "$HERD_ROOT/var/lib/herd/roll/web"
  refute_file "$HERD_ROOT/var/lib/herd/owners/shop/services/web"
}

check_members() { # CODE OPTIONS STATUS TEXT
  clear_docker_rules
  on_docker 'exec web members *' "$1"
  # shellcheck disable=SC2086 # several options
  web $2
  assert_status "$3"
  assert_output "$4"
}

@test "the script that changes the members" {
  write_service web web:1 "$ensemble networks=(default)"'
    import service/members
    members=(members)
    members_main "$@"
    exit'
  write_file "$HERD_ROOT/var/lib/herd/hosts/web" '10.0.0.9 ops9'
  each_row check_members <<'END'
                                   | --help        | 0 | declared hosts: ops1 ops2 ops3.
    echo "add $4"; echo remove b c | --json        | 0 | "remove b c"],"joining":["apply"],"leaving":["b"]}
    echo "$4 later"; exit 3        | --dry-run --json | 0 | "waiting":"plan later","action":"keep"}
    echo broken; exit 1            | --dry-run     | 1 | ops1 web: broken
END
  output=$(<"$HERD_ROOT/var/lib/herd/hosts/web")
  assert_output '10.0.0.3 ops3' '10.0.0.9 ops9'

  docker stop web
  check_members '' '' 2 'web is not running on this host (exited, exit code 0)'
}

@test "a leader check that does not end makes the service unhealthy" {
  on_docker 'exec web is-leader' 'exit 124'
  web --status --json
  assert_output '"health":"unhealthy"'
}

@test "a failure after the gate's approval releases its lock" {
  write_file "$GENERATED/core/web/web.conf" new
  write_service web "$run_flags web:1" "$gated config_files=(core/web/web.conf)"
  fail_docker 'update *'
  web
  assert_status 1
  assert_gate data take failed
  assert_containers web:running:always:web:1
}
