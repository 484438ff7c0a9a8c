#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The command line of machines/deploy.sh, admission, the lock, the record, the history, and the two small programs.
load harness
load deploy

setup() { new_locked_host; }

check_command_line() { # WORDS STATUS TEXT
  eval "run_script machines/deploy.sh $1"
  assert_status "$2"
  assert_output "$3"
}

check_precondition() { # HISTORY TOKEN OPERATION STATUS
  write_file "$OWNER/history" "shop ops1 $1"
  write_file "$LOCK" "$2 {}" shop::ID
  eval "deploy $3"
  assert_status "$4"
}

@test "the command line, and the preconditions of operations" {
  each_row check_command_line <<'END'
    --help                          | 0 | DEPLOYMENT IDENTITY HOST TOKEN OPERATION
    shop shop::ID ops1 mine         | 2 | expected a deployment
    ../shop shop::ID ops1 mine lock | 2 | expected a deployment
    shop shop::ID ops1 mine die     | 2 | unknown operation die
END
  each_row check_precondition <<'END'
    shop::ID    | other | read_log     | 0
    shop::OTHER | mine  | read_log     | 5
    shop::ID    | other | mark drained | 2
    shop::OTHER | mine  | mark drained | 5
    shop::ID    | other | pull R       | 2
    shop::OTHER | mine  | pull R       | 5
    shop::ID    | other | take_over    | 2
END
}

@test "identify reports the addresses that other hosts can use" {
  stub ip 'printf "2: %s scope global %s \n" "eth1 inet 10.1.0.1/24" eth1 "docker0 inet 172.17.0.1/16" docker0 \
    "br-herd-1234567 inet 172.18.0.1/16" "" "br-lan inet6 fd00::1/64" "" "eth1 inet6 fd00::9/64" temporary'
  deploy identify web
  assert_output '"addresses":["10.1.0.1","fd00::1"]'
}

@test "identify describes a new host and a known one" {
  rm "$OWNER/history"
  deploy identify web
  assert_report_has host ops1 '"action":"keep"'
  assert_output '"is_new":true' '10.0.0.1"]'

  write_file "$OWNER/history" 'shop ops1 shop::ID'
  write_file "$OWNER/record" '7 first' second
  write_file "$OWNER/drained"
  write_file "$HERD_ROOT/etc/hosts" '10.9.9.9 other' '# herd begin shop' '10.0.0.2 ops2 ops2.lan' '# herd end shop'
  write_file "$HERD_ROOT/etc/herd/firewall/web.rules" '@shop -A HERD-INPUT'
  run_script machines/deploy.sh shop shop::ID OPS1 mine identify
  assert_report_has host ops1 "\"record\":\"$(printf '7 first\nsecond\n' | sha256sum | cut -c 1-64)\""
  assert_output '"is_drained":true' '"admits":["ops2","ops2.lan"]'
  refute_output is_new
}

@test "a renamed cluster is refused until it takes the host over" {
  mv "$OWNER" "$STATE/owners/store"
  write_file "$STATE/owners/store/history" 'store ops1 store::ID'
  write_file "$STATE/owners/store/services/web"
  write_file "$STATE/owners/store/record" '3 old'
  local reason='web on this host belongs to cluster store (project ID ID)' digest
  digest=$(sha256sum <<<'3 old' | cut -c 1-64)

  deploy identify web
  assert_status 5
  assert_report host ops1 "\"error\":\"$reason\",\"changes\":[\"$reason\"],\"claimable\":true"
  deploy identify --take-over web
  assert_report_has host ops1 "\"action\":\"take over\",\"changes\":[\"$reason\"],\"record\":\"$digest\""
  deploy record web
  assert_equal '3 old' "$stdout"
  refute_file "$OWNER"

  deploy take_over web
  assert_status 0
  assert_file "$OWNER/history" $'store ops1 store::ID\nshop ops1 shop::ID'
}

@test "a host lists the volumes of its services" {
  deploy volumes
  assert_equal '' "$stdout"
  write_file "$OWNER/volumes/db" 'rows /srv/my rows' 'logs shop_logs'
  deploy volumes
  assert_equal $'db rows /srv/my rows\ndb logs shop_logs' "$stdout"
}

check_lock() { # HOLDER IDENTITY IDLE_MINUTES ARGUMENTS STATUS NEW_HOLDER
  write_file "$LOCK" "$1 {}" "$2"
  touch --date="-$3 minutes" "$LOCK"
  eval "deploy lock $4"
  assert_status "$5"
  read -r holder _ <"$LOCK"
  assert_equal "$6" "$holder"
}

@test "who gets the lock" {
  each_row check_lock <<'END'
    other | shop::ID    | 29 | {} ''              | 4 | other
    other | shop::ID    | 32 | {} ''              | 0 | mine
    other | shop::ID    | 0  | {} third           | 4 | other
    other | shop::ID    | 0  | {} other           | 0 | mine
    other | shop::ID    | 0  | {} any             | 4 | other
    other | shop::OTHER | 0  | {} other           | 5 | other
    other | shop::OTHER | 0  | --take-over {} other | 0 | mine
END

  rm "$LOCK"
  run_script machines/deploy.sh shop shop::ID ops1 other lock \
    '{"user": "a \"b\"", "machine": "m", "pid": "12", "since": "noon"}' ''
  deploy lock '{}' ''
  assert_report lock ops1 '"user":"a \"b\"","machine":"m","pid":"12","since":"noon","token":"other"'

  # An operation keeps the lock from expiring.
  write_file "$LOCK" 'mine {}' shop::ID
  touch --date='-32 minutes' "$LOCK"
  deploy pull R
  run_script machines/deploy.sh shop shop::ID ops1 other lock '{}' ''
  assert_status 4
}

@test "only the holder renews the lock, also during an operation" {
  local busy
  write_file "$LOCK" 'mine {}' shop::ID
  touch --date='-32 minutes' "$LOCK"
  exec {busy}>"$LOCK.busy"
  flock "$busy"
  run_script machines/deploy.sh shop shop::ID ops1 other renew_lock
  assert_status 2
  deploy renew_lock
  assert_status 0
  [[ -n $(find "$LOCK" -mmin -1) ]]
}

check_unlock() { # HOLDER SENT_RECORD STATUS STORED_RECORD LOCK
  write_file "$LOCK" "$1 {}" shop::ID
  write_file "$OWNER/record" '1 old'
  case $2 in
    none) rm -f "$WORK/record" ;;
    empty) write_file "$WORK/record" ;;
    *) write_file "$WORK/record" "$2" ;;
  esac
  deploy unlock
  assert_status "$3"
  assert_file "$OWNER/record" "$4"
  if [[ $5 == released ]]; then
    refute_file "$LOCK"
  else
    assert_file "$LOCK" "$1 {}"$'\nshop::ID'
  fi
}

@test "unlock stores the record" {
  each_row check_unlock <<'END'
    mine  | 2 new | 0 | 2 new       | released
    mine  | empty | 0 | 1 old       | released
    other | none  | 0 | 1 old       | kept
    other | 2 new | 2 | 1 old       | kept
END
  write_file "$OWNER/history" 'shop ops1 shop::OTHER' # the run has ended before its take-over
  check_unlock mine '2 new' 0 '1 old' released
}

@test "a revision replaces only one that its deployment has seen" {
  write_file "$OWNER/revision" 'id aaaaaaaaaaaa'
  write_file "$WORK/revision" 'id cccccccccccc' 'replaces bbbbbbbbbbbb'
  deploy store_revision
  assert_status 2
  deploy identify
  assert_output '"revision":"aaaaaaaaaaaa"'

  echo 'replaces aaaaaaaaaaaa' >>"$WORK/revision"
  deploy unlock
  deploy revision
  assert_output 'id cccccccccccc'
}

@test "the history keeps 2000 lines" {
  write_file "$OWNER/commands/log" {1..2000}
  write_file "$WORK/entry" '{"new":1}'

  deploy unlock
  assert_status 0
  assert_equal 600 "$(stat --format=%a "$OWNER/commands/log")"
  deploy read_log
  assert_equal "$(printf '%s\n' {2..2000} '{"new":1}')" "$stdout"

  rm -r "$OWNER" # nothing is written before the deployment owns the host
  deploy log_command
  assert_status 0
  refute_file "$OWNER"
}

@test "the programs of herdc exec and herdc logs" {
  run_script "$repository/runtime/scripts/run_deployed.sh" shop web ops1 --exec
  assert_status 2
  assert_output 'it has not been deployed to this host'
  write_file "$RELEASES/services/web/core/web.sh" '#!/bin/sh' 'echo "$HERD_HOST $*"; exit 7'
  chmod +x "$RELEASES/services/web/core/web.sh"
  run_script "$repository/runtime/scripts/run_deployed.sh" shop web ops1 --exec -- ls
  assert_status 7
  assert_equal 'ops1 --exec -- ls' "$stdout"

  write_file "$OWNER/services/web"
  on_docker 'logs *' 'echo "$*"; exit'
  run_script "$repository/runtime/scripts/show_logs.sh" web 'shop ops1 shop::ID' --tail=5
  assert_equal 'logs --timestamps --tail=5 web' "$stdout"
  run_script "$repository/runtime/scripts/show_logs.sh" web 'shop ops1 shop::OTHER'
  assert_status 2
  assert_equal 'web on this host belongs to another deployment: shop ops1 shop::ID' "$output"
}

@test "the copies of secrets are reported as salted digests" {
  local digest
  write_file "$STATE/env-secrets/web/key" value
  write_file "$STATE/secrets/web/key" 'another secret with this mount_as'
  write_file "$STATE/agent/apps/api/secrets/key" value
  digest=$(sha256sum <<<saltvalue | cut -d ' ' -f 1)
  deploy digest_secrets salt service:web:key service:db:key agent:cattle:key app:api:key
  assert_equal "service:web:key $digest"$'\n'"app:api:key $digest" "$stdout"
}

@test "the secrets of an agent and of its apps are found" {
  write_file "$STATE/agent/apps/api/env-secrets/key" value
  write_file "$STATE/agent/secrets/login" value
  deploy find_secrets key,login,other
  assert_equal $'key\nlogin' "$stdout"
}

@test "a session starts in a release that only retires hosts, which lacks the modules of jobs" {
  local missing
  for missing in job.sh prepare.sh; do
    rm -r "$GENERATED/runtime"
    cp -r "$linked_runtime" "$GENERATED/runtime"
    rm "$GENERATED/runtime/$missing"
    run_script machines/deploy.sh --serve </dev/null
    assert_equal '0 ' "$status $output"
  done
}
