#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# Configuration files, secrets and templates.
load service

state=$HERD_ROOT/var/lib/herd
source_file=$GENERATED/core/web/app.conf
copy=$state/config/web/app.conf
configured="--restart=always --mount=type=bind,source=$state/config/web,target=/etc/app,readonly web:1"
files='config_files=(core/web/app.conf) config_directory=/etc/app'
reloadable="$files config_reload=SIGHUP config_validate=(validate) config_verify=(verify)"

setup_file() {
  new_host
  add_images
  save_host empty
  write_file "$source_file" old
  deploy "$configured" "$files"
  write_file "$source_file" new
  save_host edited
}

setup() { restore_host edited; }

# assert_copy TEXT: the service has this file, and nothing is left of another version.
assert_copy() {
  assert_file "$copy" "$1"
  assert_equal "$state/config/web $state/secrets/web" "$(echo "$state"/{config,secrets}/*)"
}

@test "a changed file is reloaded if the service can do that" {
  docker fake set web started=2020-01-01T00:00:00.5Z # the report of a new container depends on its age
  write_service web "$configured" "$reloadable"
  on_docker 'exec web verify' 'echo "manual step: push the zones"'
  web --json
  assert_web_report '"running":true,"action":"reload","changes":["config app.conf: changed"],"notes":["push the zones"]'
  assert_called "docker run *source=$state/config/web.next,target=/etc/app,readonly *--entrypoint=validate web:1"
  assert_called 'docker exec web /bin/sh -c kill * HUP'
  refute_called 'docker @(create|stop|start) *'
  assert_copy new

  web --dry-run
  assert_log keep
  rm -f "$copy"
  web --dry-run
  assert_log reload "a previous run was interrupted, or the copies in $state were modified"
}

check_secret_action() { # DEPLOYED SETTINGS EDIT ACTION
  local secrets="secret_names=(a b) secret_files=('$FAKE/a' '$FAKE/b')"
  restore_host edited
  write_file "$FAKE/a" old
  write_file "$FAKE/b" old
  deploy "$configured" "$reloadable $secrets $1"
  write_service web "$configured" "$reloadable $secrets $2"
  eval "$3"
  web --dry-run --json
  assert_output "\"action\":\"$4\""
}

@test "a secret that the service does not reload restarts it" {
  each_row check_secret_action <<'END'
    startup_secrets=(b) | startup_secrets=(b) | echo new >"$FAKE/a"                | reload
    startup_secrets=(b) | startup_secrets=(b) | echo new >"$FAKE/b"                | restart
    startup_secrets=(b) | startup_secrets=(b) | echo new >"$state/secrets/web/b"   | restart
    startup_secrets=(b) |                     | echo new >"$FAKE/b"                | reload
    startup_secrets=(b) | secret_names=(a)    | :                                  | restart
    startup_secrets=(a) | secret_names=(a) startup_secrets=(a) | :                 | reload
    secret_names=(a)    | startup_secrets=(b) | :                                  | restart
                        | startup_secrets=(b) | :                                  | keep
END
}

check_changed_secrets() { # DEPLOYED SETTINGS EDIT NAMES
  check_secret_action "$1" "$2" "$3" reload
  assert_equal "$4" "$(grep '^{' <<<"$output" | jq -r '.changed_secrets // [] | join(",")')"
}

@test "the report names the secrets whose files change" {
  each_row check_changed_secrets <<'END'
                     |                  | echo new >"$FAKE/b"        | b
    secret_names=(a) |                  | :                          | b
                     | secret_names=(a) | :                          | b
                     |                  | echo newer >"$source_file" |
END
}

@test "a container that cannot reload is stopped before it gets the file" {
  on_docker 'stop web' "cp '$copy' '$FAKE/at-stop'"
  web
  assert_log restart 'config app.conf: changed' healthy
  assert_file "$FAKE/at-stop" old
  assert_containers web:running:always:web:1
  assert_copy new
}

check_rollback() { # SETTINGS RULE MESSAGE [WORDS]
  restore_host edited
  write_service web "${4-} $configured" "$1"
  eval "$2"
  web
  assert_status 1
  assert_output "$3"
  assert_equal running "$(docker fake get web state)"
  assert_copy old
}

@test "the previous file comes back after a failure" {
  local crash="on_docker --nth=1 'exec *' 'restart_container web'"
  each_row check_rollback <<END
    $reloadable                 | fail_docker 'run *'                   | the new configuration is invalid
    $reloadable                 | fail_docker --nth=1 'exec web verify' | reloaded with the previous files
    $files config_reload=SIGHUP | $crash                                | web failed to reload the new files
    $files                      | fail_docker 'start *'                 | restoring the previous files
    $files                      |                                       | kept as web.failed | --env=FAKE=exit-1
END
}

# The fake resets the count of restarts with each start, as Docker does.
crash_loop='put "${db[name.web]}.restarts" 3 "${db[name.web]}.started" "$(date --utc +%FT%T.9Z)"'

@test "the crashes of a file that was rolled back do not count against the previous one" {
  write_service web "$configured" "$files config_reload=SIGHUP"
  on_docker --nth=1 'exec *' "$crash_loop"
  web
  assert_status 1
  assert_output 'restarted with the previous configuration'
  assert_copy old

  clear_docker_rules
  write_file "$source_file" old
  web --status
  assert_status 0
}

@test "a rollback only signals a process that has survived the file" {
  check_rollback "$reloadable" "fail_docker --nth=1 'exec web verify'" 'reloaded with the previous files'
  refute_called 'docker @(stop|start|restart) *'
}

@test "the crashes during an update that was rolled back do not count either" {
  deploy "--cpus=2 $configured" "$files"
  write_service web "--cpus=1 $configured" "$files"
  on_docker --nth=1 --after 'update *' "$crash_loop"'; put "${db[name.web]}.state" restarting'
  web
  assert_status 1
  assert_output 'restarted with the previous configuration'
  assert_equal 0 "$(docker fake get web restarts)"
}

check_repair() { # RESTARTS FILE MEMORY SETTINGS ACTION
  restore_host empty
  write_file "$source_file" old
  deploy "--memory=64m --memory-swap=64m $configured" "$4"
  docker fake set web "restarts=$1"
  write_file "$source_file" "$2"
  write_service web "--memory=$3 --memory-swap=$3 $configured" "$4"
  web --json
  assert_status 0
  assert_output "\"action\":\"$5\""
  web --status
  assert_status 0
}

@test "a change of a container that keeps crashing restarts it, so that the change is judged by itself" {
  each_row check_repair <<END
    3 | new | 64m  | $reloadable | restart
    2 | new | 64m  | $reloadable | reload
    3 | old | 128m | $files      | restart
    2 | old | 128m | $files      | update in place
END
}

@test "a container without files is restarted with its new limit too" {
  restore_host empty
  deploy '--restart=always --memory=64m --memory-swap=64m web:1'
  docker fake set web restarts=3
  deploy '--restart=always --memory=128m --memory-swap=128m web:1'
  assert_output 'web: restart'
  assert_equal 0 "$(docker fake get web restarts)"
}

@test "directories, executable files and mount points are copied, and other files are deleted" {
  write_file "$GENERATED/dns/zones/a.zone" zone
  write_file "$GENERATED/core/web/ops1/hook" hook
  chmod +x "$GENERATED/core/web/ops1/hook"
  deploy "--tmpfs=/etc/app/cache:rw $configured" "$files config_files=(dns/zones/ 'core/web/{host}/hook')"
  assert_output 'config zones/: new' 'config hook: new' 'config app.conf: gone'
  assert_equal 'cache:755 hook:555 zones/a.zone:644 zones:755' \
    "$(find "$state/config/web" -mindepth 1 -printf '%P:%m\n' | sort | paste -sd ' ')"
}

# --- Secrets ---

with_secrets="$files"' assembled_files=(app.conf) assembled_env=(URL) assembled_args=(0) secret_names=(key)
  secret_files=("")
  more() { secret_env=(PASSWORD=password KEY=key =password) secret_env_files=("" "" ""); }'
templates="--restart=always '--env=URL=db://\${secret:password|url}' app:1 '--password=\${secret:password}'"

@test "secrets reach the container, but neither its labels nor its log" {
  restore_host empty
  docker fake image app:1 user=app passwd=app:x:70:70
  export HERD_SECRETS=$FAKE/secrets
  write_file "$HERD_SECRETS/password" 'p@ss word'
  write_file "$HERD_SECRETS/key" first second
  write_file "$source_file" 'password = ${secret:password}'
  deploy "$templates" "$with_secrets"
  assert_equal 'p@ss word' "$(docker fake get web env.PASSWORD)"
  assert_equal db://p%40ss%20word "$(docker fake get web env.URL)"
  assert_equal $'first\nsecond' "$(docker fake get web env.KEY)"
  assert_called 'docker create * app:1 --password=p@ss word'
  refute_called 'docker create *@(p@ss|p%40ss|second)* app:1 *'
  assert_file "$copy" 'password = p@ss word'
  assert_equal $'400\n400' "$(stat --format=%a "$copy" "$state/secrets/web/key")"
  assert_called "chown -- +70 $state/secrets/web.next/key"

  HERD_SECRETS='' web --dry-run # as at boot
  assert_log keep

  on_docker 'logs *' 'echo "Error: p@ss word"; seq 40; echo "p%40ss%20word"'
  HERD_SHOW_LOG=yes web --json --status # as the playbook does after a crash
  assert_output '| Error: [secret]' '| [secret]'
  clear_docker_rules

  write_file "$HERD_SECRETS/password" 'p@ss' # a part of the previous one
  web --json --dry-run
  assert_output '"changed_secrets":["password"]'
  fail_docker --nth=1 'start *'
  on_docker 'logs *' 'echo "tried p@ss word and p%40ss"'
  web
  assert_output 'web: replace' 'env-secret password: changed' 'tried [secret] and [secret]'
  assert_file "$state/env-secrets/web/password" 'p@ss word'
}

check_secret() { # VARIABLE VALUE MESSAGE
  printf %b "$2" >"$FAKE/secret"
  run_bash service/inputs/secrets \
    'secret_env=("$1=s") secret_env_files=("$FAKE/secret"); read_secret_values strict' "$1"
  assert_status 2
  assert_output "secret s cannot be the value of $1: $3"
}

@test "a kept log hides the secrets of its container, even those that have just been replaced" {
  restore_host empty
  docker fake image app:1
  export HERD_SECRETS=$FAKE/secrets
  write_file "$HERD_SECRETS/password" old-password
  write_file "$HERD_SECRETS/key" old-key
  write_file "$source_file" unused
  deploy "$templates" "$with_secrets"

  on_docker 'logs --timestamps *' 'echo "started with old-password and old-key"; exit'
  write_file "$HERD_SECRETS/password" new-password
  write_file "$HERD_SECRETS/key" new-key
  deploy "$templates" "$with_secrets"
  assert_equal 'started with ******** and ********' "$(cat "$state"/logs/shop/web/*)"
}

@test "a secret that Docker cannot pass unchanged is refused" {
  each_row check_secret <<'END'
    A          | a\0b  | it contains a NUL byte
    A          | a\xff | it is not valid UTF-8
    HTTP_PROXY | a\nb  | it is not a single line
    A-B        | a\nb  | it is not a single line, and a shell cannot export that name
END
}

check_missing() { # DIRECTORY HOST_FILE MESSAGE
  write_service web "$configured" "secret_names=(key) secret_files=('$2')"
  HERD_SECRETS=$1 web
  assert_status 2
  assert_output "$3"
  assert_untouched
}

@test "a missing secret stops a run before it changes anything, but not a status" {
  each_row check_missing <<'END'
          |         | secret key has not been delivered to this host
    /none |         | secret key is missing: cannot read /none/key
          | /none/k | file /none/k for secret key is missing or unreadable
END
  web --status
  assert_status 0
}
