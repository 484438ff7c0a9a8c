#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# Replacing and adopting a container: the steps, the rollback of each, and the recovery after a kill.
load service

run_flags='--restart=unless-stopped --publish=10.0.0.1:80:80/tcp'
old=web:running:unless-stopped:web:1
new=web:running:unless-stopped:checked:1
unmanaged=web:running:on-failure:web:1

# save_steps NAME OPTION...: runs the script, and saves the host after each change of a container as NAME-1, NAME-2 and
# so on. That is the state that a kill at this moment would leave.
save_steps() {
  on_docker --after '@(create|update|stop|rename|start) *' \
    "put step \$((\${db[step]:-0} + 1)); cp -a '$world' '$world.$1-'\${db[step]}"
  web "${@:2}"
  clear_docker_rules
}

# restore_step NAME-NUMBER
restore_step() { restore_host "$1" && clear_docker_rules; }

setup_file() {
  new_host
  add_images
  save_host empty
  deploy "$run_flags web:1"
  write_service web "$run_flags checked:1"
  save_host outdated
  save_steps replacement
  save_host replaced

  restore_host empty
  docker run --detach --name=web --restart=on-failure web:1
  write_service web "$run_flags checked:1"
  save_host unmanaged
  save_steps adoption --adopt
  save_host adopted
}

setup() { :; } # each test restores its own host

@test "a replacement creates the new container first, and makes at most 16 calls" {
  restore_host replaced
  assert_containers "$new"
  assert_equal 'create --name=web.next --pull=never
update --restart=no web
stop web
rename web web.prev
rename web.next web
update --restart=unless-stopped web
start web
rm web.prev' "$(calls 'docker @(create|update|stop|rename|start|rm) *' | cut -d ' ' -f 2-4)"
  (($(calls 'docker *' | wc -l) <= 16)) || fail "$(calls 'docker *')"
}

check_failure() { # RULE MESSAGE [CONTAINER]
  restore_host outdated
  eval "$1"
  web
  assert_status 1
  assert_output "$2"
  assert_containers "$old" "${@:3}"
}

@test "a step that fails leaves the previous container running" {
  each_row check_failure <<'END'
    fail_docker 'create *'                           | the existing container was not changed
    fail_docker --after 'rename web web.prev'        | the previous container is running again
    fail_docker --nth=1 'start web'                  | failed to start the new | web.failed:created:no:checked:1
    fail_docker --nth=2 'container inspect *'        | a command failed        | web.failed:exited:no:checked:1
    on_docker --nth=1 'start *' 'signal_script TERM' | web.sh: interrupted
END
}

@test "an unhealthy version is rolled back after --wait, and kept until the next success" {
  restore_host outdated
  write_service web "$run_flags --env=FAKE=unhealthy checked:1"
  on_docker 'logs *' 'echo "no database"'
  web --wait 2
  assert_status 1
  assert_output 'container web is unhealthy (state: running, health unhealthy)' '  | no database'
  assert_file "$HERD_ROOT/proc/uptime" '1005.00 0.00' # the first deployment has waited for 3 s
  assert_containers "$old" web.failed:exited:no:checked:1

  deploy "$run_flags checked:1"
  assert_containers "$new"
}

@test "the log of a failed version has the errors above its last lines, each once" {
  restore_host outdated
  write_service web "$run_flags --env=FAKE=unhealthy checked:1"
  on_docker 'logs *' 'printf "%s\n" "[7] ImportError: flask" "[8] ImportError: flask" started "  raise Error"; seq 40'
  web --wait 2
  assert_output $'earlier errors of container web:\n  | [7] ImportError: flask\nweb.sh: last log' $'web:\n  | 11\n'
}

@test "a rollback that cannot start the previous container says so" {
  restore_host outdated
  fail_docker 'start *'
  web
  assert_status 1
  assert_output 'web IS NOT RUNNING on ops1'
}

@test "a replacement that was killed after the start is resumed" {
  restore_step replacement-7
  web
  assert_status 0
  assert_containers "$new"
  assert_equal 'docker rm web.prev' "$(calls 'docker @(create|stop|rm) *')"
}

# Nothing can be created, so the run ends right after the recovery.
check_restored() { # STEP MESSAGE
  restore_step "$1"
  fail_docker 'create *'
  web
  assert_status 1
  assert_output "$2"
  assert_containers "$old"
}

@test "recovery first restores the previous container" {
  each_row check_restored <<'END'
    replacement-1 | removing web.next, which was never started
    replacement-3 | the previous container is running again
    replacement-4 | restoring web.prev
    replacement-5 | removing the new container, which never passed a health check
END
}

@test "a resumed replacement can still be rolled back" {
  restore_step replacement-7
  docker fake set web health=unhealthy
  web --wait=0
  assert_status 1
  assert_containers "$old" web.failed:exited:no:checked:1
}

@test "a new container on trial is dropped if the script has been reverted" {
  restore_step replacement-7
  deploy "$run_flags web:1"
  assert_containers "$old"
  refute_called 'docker create *'
}

@test "a dry run announces the recovery" {
  restore_step replacement-4
  web --dry-run
  assert_output 'a previous run was interrupted' 'web: replace' 'image: web:1 -> checked:1'
  assert_untouched
}

@test "an adoption keeps the unmanaged container" {
  restore_host adopted
  assert_containers web.pre-herd:exited:no:web:1 "$new"
  refute_file "$HERD_ROOT/var/lib/herd/state/web.adoption"
}

@test "a failed adoption restores the unmanaged container with its name" {
  restore_host unmanaged
  docker rename web legacy
  write_service web "$run_flags --env=FAKE=exit-1 web:2" "adopts=('legacy web')"
  web --adopt
  assert_status 1
  assert_output 'the unmanaged container legacy is renamed to web.pre-herd' 'rolling back to the unmanaged container'
  assert_containers legacy:running:on-failure:web:1
}

# Without --adopt, the run ends right after the recovery.
check_unadopted() { # STEP
  restore_step "$1"
  web
  assert_status 2
  assert_output 'container web is not managed'
  assert_containers "$unmanaged"
  refute_file "$HERD_ROOT/var/lib/herd/state/web.adoption"
}

@test "an adoption that was killed before the start is undone" {
  each_row check_unadopted <<'END'
    adoption-3
    adoption-4
    adoption-6
END
}

@test "an adoption that was killed after the start is resumed, which counts as a restart" {
  restore_step adoption-7
  web --restart
  assert_status 0
  assert_untouched
  assert_containers web.pre-herd:exited:no:web:1 "$new"
  refute_file "$HERD_ROOT/var/lib/herd/state/web.adoption"
}

check_start() { # ERROR STATUS MESSAGE
  restore_host empty
  write_service web "$run_flags web:1"
  on_docker --nth=1 'start *' "fail '$1'"
  web
  assert_status "$2"
  assert_output "$3"
}

@test "a first start that fails" {
  each_row check_start <<'END'
    bind: cannot assign requested address                  | 2 | publishes a port on an address that this host does not
    exec: x:81 failed: port is already allocated           | 1 | failed to start
    Bind for 10.0.0.1:81 failed: port is already allocated | 0 | still reserves port 81 for a container that no longer
END
  assert_called 'service docker restart'
}

@test "the commands of a rollback can fail inside the handler of a signal" {
  restore_host empty
  fail_docker '*'
  run_bash host/adoptions 'undo() { rename_container a b || remove_container a || read_inventory || echo failed; }
    trap undo TERM
    kill $$'
  assert_equal failed "$stdout"
}

@test "the previous files are kept as long as the previous container" {
  restore_host outdated
  write_file "$GENERATED/core/web/web.conf" new
  write_service web "$run_flags checked:1" 'config_files=(core/web/web.conf)'
  fail_docker 'rm web.prev'
  web
  assert_status 1
  [[ -d $HERD_ROOT/var/lib/herd/config/web.prev ]] || fail 'a later rollback would start it with the new files'
}
