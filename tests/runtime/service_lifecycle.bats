#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154 # snippets are expanded later, and harness.bash sets the results of a run
# Services that run once (service/container/completion.sh), containers on trial, and the settings of a secret's file.
load service

secrets=$HERD_ROOT/var/lib/herd/secrets/web

setup() {
  new_host
  add_images
  # Like dockerd, note whether each container was stopped or has exited by itself.
  docker fake info DockerRootDir "$HERD_ROOT/docker"
  local config=$HERD_ROOT/docker/containers/'$id' command stopped=false
  for command in start stop; do
    on_docker --after "$command *" "[[ $stopped == true && \${db[\$id.env.FAKE]-} == exit-* ]] ||
      { mkdir -p $config; echo '{\"HasBeenManuallyStopped\":$stopped}' >$config/config.v2.json; }"
    stopped=true
  done
}

check_exit() { # WORDS STATUS [SETTINGS]
  docker rm --force web 2>/dev/null || true
  write_service web "$1" "${3-}"
  web
  assert_status "$2"
}

@test "only a service that declares it can complete" {
  each_row check_exit <<'END'
    --restart=no --env=FAKE=exit-0 web:1           | 0 | completes=yes
    --restart=on-failure:3 --env=FAKE=exit-0 web:1 | 0 | completes=yes
    --restart=no --env=FAKE=exit-1 web:1           | 1 | completes=yes
    --restart=no --env=FAKE=exit-0 web:1           | 1
END
}

@test "a service that has completed is up to date, and a rollback does not run it again" {
  deploy '--restart=no --env=FAKE=exit-0 web:1' completes=yes
  web
  assert_log keep completed
  assert_untouched
  web --status --json
  assert_output '"health":"completed"'
  web --status
  assert_status 0

  write_service web '--restart=no --env=FAKE=exit-1 web:2' completes=yes
  web
  assert_status 1
  assert_equal 'docker start web' "$(calls 'docker start *')"
  assert_containers web:exited:no:web:1 web.failed:exited:no:web:2
}

@test "a worker that was stopped has not completed" {
  deploy '--restart=no web:1' completes=yes
  run_bash docker/containers 'docker stop web'
  web --status
  assert_status 1
  web
  assert_log restart 'state: exited, exit code 0' healthy
}

@test "after a restart of Docker without live restore, only a completion that was seen before counts" {
  docker fake info LiveRestoreEnabled false
  deploy '--restart=no web:1' completes=yes
  docker fake set web state=exited finished=2020-01-01T00:00:00.5Z
  save_host exited
  write_file "$HERD_ROOT/run/docker.pid" 1
  web --status
  assert_status 1
  web
  assert_log restart 'state: exited, exit code 0' healthy

  restore_host exited
  web --status
  write_file "$HERD_ROOT/run/docker.pid" 1
  web
  assert_log keep completed
}

@test "a replacement on trial is committed or rolled back later" {
  deploy '--restart=always checked:1'
  write_service web '--restart=always --env=FAKE=starting checked:1'
  web --trial=brief --json
  assert_status 3
  assert_output '"unfinished":true'
  save_host on_trial

  docker fake set web health=unhealthy
  web --trial=judge
  assert_status 1
  assert_containers web:running:always:checked:1 web.failed:exited:no:checked:1

  restore_host on_trial
  docker fake set web health=healthy
  web --trial=judge
  assert_status 0
  assert_containers web:running:always:checked:1
  refute_called 'docker @(start|stop) *'
}

@test "a container that is healthy at once needs no second run" {
  write_service web '--restart=always checked:1'
  web --trial=brief
  assert_status 0
}

@test "crashes during a trial are forgiven, unless they continue" {
  write_service web '--restart=always web:1'
  web --trial=start
  docker fake set web restarts=5 state=restarting
  web --trial=judge
  assert_status 0
  assert_equal 0 "$(docker fake get web restarts)"

  write_service web '--restart=always --env=FAKE=crash-loop web:2'
  web --trial=start
  web --trial=judge --wait=5
  assert_status 1
}

# deliver VALUE SETTINGS [OPTION...]: runs the script with the mounted secret `key`.
deliver() {
  write_file "$FAKE/delivered/key" "$1"
  write_service web '--restart=always checked:1' "secret_names=(key) secret_files=(''); $2"
  HERD_SECRETS=$FAKE/delivered web "${@:3}"
}

@test "a restart on trial can still restore the previous files" {
  deliver old ''
  deliver new '' --trial=start
  docker fake set web health=unhealthy
  deliver new '' --trial=judge
  assert_status 1
  assert_file "$secrets/key" old
  assert_called 'docker restart web'
  refute_called 'docker start *'
}

@test "the name, the owner and the mode of a secret's file are applied and compared" {
  deliver old 'secret_file key mount_as=KEY.pem owner=9:9'
  assert_called "chown -- +9:9 $secrets.next/KEY.pem"
  deliver old 'secret_file key mount_as=KEY.pem mode=0444'
  assert_output restart 'secret KEY.pem: changed'
  assert_equal '444 700' "$(stat --format=%a "$secrets/KEY.pem" "${secrets%/*}" | xargs)"

  deliver new 'secret_file key mount_as=KEY.pem mode=0444'
  assert_file "$secrets/KEY.pem" new
  web # as at boot
  assert_log keep healthy
  deliver new ''
  assert_equal key "$(ls "$secrets")"
}
