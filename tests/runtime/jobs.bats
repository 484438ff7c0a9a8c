#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2030,SC2031,SC2154
# The scripts of jobs.
load harness

state=$HERD_ROOT/var/lib/herd
files=$state/jobs/migrate
units=$HERD_ROOT/etc/systemd/system

# write_job KIND WORDS [SETTINGS]: like write_service. By default the job's process ends at once, with status 0.
write_job() {
  write_file "$GENERATED/core/migrate.sh" 'set -euo pipefail' 'source "$GENERATED/runtime/import.sh"' \
    'import job/main' \
    "definition() { run_command=(docker run --detach --name=migrate --restart=no --env=FAKE=exit-0 $2); }" \
    "service=migrate hosts=(ops1) job=$1" 'at_host() { :; }' "${3-}" 'job_main "$@"'
}

job() { run_script core/migrate.sh "$@"; }

setup_file() {
  new_host
  docker fake image app:1 id=sha256:1 volumes=/scratch
  write_file "$state/owners/shop/history" 'shop ops1 shop::ID'
  write_file "$state/owners/shop/services/migrate"
  save_host empty
  write_job once 'app:1 up'
  job
  save_host succeeded
}

setup() { :; } # each test or row restores the host that it needs

check_key() { # SETTINGS WORDS KEY
  run_bash job/definition "load_project; set_host ops1; service=migrate image_id=sha256:1; require_ownership; $1
    definition() { run_command=(docker run --detach --name=migrate --pull=never --restart=no $2); }
    load_definition; list_inputs; describe_job; echo \$job_key"
  assert_equal "$3" "$output"
}

@test "the key of a definition never changes, because every job would run again" {
  restore_host empty
  write_file "$GENERATED/core/migrate/app.ini" 'a = 1'
  check_key : app:1 6b67970b47062241f637d808166fdb2c57603e299a8f68e2971ba27f06c12c84
  check_key "image_source=abc secret_env=(TOKEN=token) secret_env_files=('') config_files=(core/migrate/app.ini)" \
    "--network=herd-shop --memory=2g --env=B='x y' --user=7 --mount=type=volume,source=v,target=/v --workdir=/w
      --entrypoint=/e --env=A=1 app:1 up --env=C ''" b98187b2a78c3ca3a5b412c1a4f2407345fb399ca7fe24bd13c54c456f2a8578
}

check_redeployment() { # WORDS OPTIONS STARTS MESSAGE
  restore_host succeeded
  write_job once "$1"
  # shellcheck disable=SC2086 # the options are split on purpose
  job $2
  assert_status 0
  assert_equal "${3:+docker start migrate}" "$(calls 'docker start *')"
  assert_output "$4"
}

@test "a job without a schedule runs once for each definition" {
  each_row check_redeployment <<'END'
    app:1 up             | --json          |     | {"kind":"service","resource":"migrate","action":"keep"}
    app:1 up             | --status --json |     | "health":"succeeded","image":"sha256:1","last_run":"2
    --memory=1g app:1 up |                 |     | this definition has already succeeded, so the job does not run again
    app:1 down           |                 | yes | argument 1: up -> down
    app:1 up             | --run -- more   | yes | ops1 migrate: succeeded 2
END
}

@test "a failure is reported and repeated, and an earlier success still counts" {
  restore_host succeeded
  write_job once '--env=FAKE=exit-3 app:1 up'
  job
  assert_status 1
  assert_output 'job migrate failed 2' 'UTC (exit code 3)'
  assert_called 'docker rm --volumes migrate'
  job --status
  assert_status 1
  assert_output 'migrate: run' 'the last run failed 2'
  HERD_BOOT=1 job
  assert_output 'job migrate has not succeeded, and jobs do not run at boot'

  write_job once 'app:1 up'
  job --status
  assert_output 'succeeded; last run succeeded 2' 'does not run again'
}

check_lost_script() { # WHAT_THE_RUN_DOES STATUS RESULT
  restore_host running
  on_docker 'wait *' "$1"
  job
  assert_status "$2"
  assert_output 'waiting for the run that started at' "$3"
  refute_called 'docker start *'
  [[ $(<"$files/last") == *"${3#* }"* ]]
}

@test "a run outlives its script, and the next one records its result" {
  restore_host empty
  write_job once '--env=FAKE=run app:1' 'timeout_seconds=60; unset -f timeout' # a stub would silence the trap
  on_docker 'wait *' 'signal_script TERM'
  job
  assert_status 1
  assert_output 'interrupted; job migrate keeps running'
  clear_docker_rules
  save_host running

  job --run -- more
  assert_status 3
  on_docker --nth=1 --after 'container inspect *' 'put "${db[name.migrate]}.state" exited' # just before the run lock
  on_docker 'wait *' 'put "$2.state" exited'
  job --run
  assert_called 'docker start migrate'
  each_row check_lost_script <<'END'
    put "$2.state" exited                       | 0 | migrate: succeeded
    exit 124                                    | 1 | UTC (timed out after 60 s)
    put containers '' name.migrate ''; exit 1   | 1 | UTC (the container was removed)
END
}

@test "a run keeps its files while deployments replace them" {
  local version mounted
  restore_host empty
  write_file "$GENERATED/core/migrate/app.ini" first
  write_job manual app:1 'config_files=(core/migrate/app.ini)'
  job
  docker fake set migrate state=running
  exec {mounted}<"$state/config/migrate" # like a mount, this follows the directory
  for version in second third; do
    write_file "$GENERATED/core/migrate/app.ini" "$version"
    job
    assert_status 0
    assert_file "$state/config/migrate/app.ini" "$version"
    assert_file "/dev/fd/$mounted/app.ini" first
  done

  docker fake set migrate state=exited
  job --run
  refute_file "$state/config/migrate.run"
}

check_no_start() { # WORDS SETTINGS STATUS
  restore_host succeeded
  write_job manual "$1" "$2"
  job --run
  assert_status "$3"
  [[ $(<"$files/last") == *' failed 2'*' (could not start)' ]]
}

@test "a run that cannot start is recorded" {
  each_row check_no_start <<'END'
    --env=FAKE=no-start app:1 |                                                           | 1
    app:1                     | directories() { directory /none 0:0 0755 mounted=/disk; } | 2
END
}

@test "a job that replaces a service keeps its anonymous volumes, and its data" {
  restore_host empty
  write_file "$HERD_ROOT/data/table" rows
  write_file "$state/owners/shop/services/migrate" \
    "$(docker run --detach --name=migrate "--mount=type=bind,source=$HERD_ROOT/data,target=/data" app:1)"
  write_job manual app:1
  job
  assert_status 2
  assert_output 'would no longer have its data'

  job "--allow-data-change=$HERD_ROOT/data"
  assert_containers migrate:created:no:app:1
  refute_called 'docker rm *--volumes*'
}

@test "an idle job keeps no container with a former mount, and keeps the result of its last run" {
  restore_host empty
  write_job manual "--mount=type=bind,source=$HERD_ROOT/data,target=/data app:1" \
    'directories() { directory "$HERD_ROOT/data" 0:0 0700 volume=backups transient; }'
  job --run
  write_file "$HERD_ROOT/data/backup" rows
  write_job manual app:1
  job
  assert_status 0
  assert_containers migrate:created:no:app:1
  assert_equal '' "$(docker fake get migrate mount./data)"
  job --status
  assert_output 'last run succeeded'
}

@test "a scheduled job has a timer until it loses its schedule" {
  restore_host empty
  export HERD_RELEASE=release
  write_job scheduled app:1 'calendar=(daily)'
  job --dry-run
  assert_output 'job migrate has a schedule, which needs systemd'

  mkdir -p "$HERD_ROOT/run/systemd/system"
  stub systemd-analyze 'echo "  Next elapse: Mon 2001-01-01 00:00:00 UTC"'
  stub systemctl '[[ $1 != show ]] || echo "Tue 2999-01-01 00:00:00 UTC"'
  job
  assert_called 'systemctl enable --quiet --now herd-shop-job-migrate.timer'
  refute_called 'docker start *'
  grep -qx OnCalendar=daily "$units/herd-shop-job-migrate.timer"
  grep -qx "ExecStart=$state/releases/shop/services/migrate/core/migrate.sh --run" "$units"/*.service
  install -D /dev/null "$state/releases/shop/services/migrate/core/migrate.sh"
  job --status
  assert_equal '1 ops1 migrate: overdue; next run 2999-01-01 00:00:00 UTC' "$status $output"

  write_job manual app:1
  job
  assert_output 'schedule: daily -> none'
  refute_file "$units/herd-shop-job-migrate.timer"
}

check_duration() { # STARTED NEXT_EVENT REPORT
  docker fake set migrate state=running "started=$(date --utc --date="$1" +%FT%TZ)"
  stub systemd-analyze "echo '  Next elapse: Mon $2-01-01 00:00:00 UTC'"
  job --status --json --checks
  assert_output "$3"
}

@test "a run is reported if it has lasted a day, and has made the next one miss its time" {
  restore_host empty
  export HERD_RELEASE=release
  mkdir -p "$HERD_ROOT/run/systemd/system"
  stub systemd-analyze :
  write_job scheduled app:1 'calendar=(daily)'
  job
  each_row check_duration <<'END'
    25 hours ago | 2001 | "failed":true,"summary":"the present run has lasted 25 h
    25 hours ago | 2001 | set the job's `timeout`
    23 hours ago | 2001 | "name":"duration"}
    25 hours ago | 2999 | "name":"duration"}
END
}

@test "a run is reported if no script has enforced its timeout" {
  restore_host empty
  write_job manual app:1 timeout_seconds=3600
  job
  check_duration '59 minutes ago' 2999 '"health":"running"'
  refute_output outlasted
  check_duration '62 minutes ago' 2999 '"failed":true,"summary":"the present run has outlasted its script'
}

check_drift() { # DAMAGE CHANGE
  restore_host scheduled
  eval "$1"
  job --status --json
  assert_output '"action":"update"' "$2"
}

@test "whatever a deployment supplies to a job is drift if it is missing" {
  local script=$state/releases/shop/services/migrate/core/migrate.sh
  restore_host empty
  export HERD_RELEASE=release
  mkdir -p "$HERD_ROOT/run/systemd/system"
  stub systemd-analyze :
  install -D /dev/null "$script"
  write_job scheduled app:1 'calendar=(daily) recorded_id=sha256:1'
  job
  job --status
  assert_status 0
  save_host scheduled
  each_row check_drift <<'END'
    docker rm migrate; docker rmi sha256:1 | image app:1 is missing
    rm "$script"                           | the timer's script
    stub systemctl 'return 1'              | the timer is stopped or disabled
END
}

@test "a run uses the recorded image, wherever its tag points" {
  restore_host empty
  write_job manual app:1 recorded_id=sha256:1
  docker fake image app:1 id=sha256:2
  job --run
  assert_called 'docker create * sha256:1'
}

check_start() { # DAMAGE MESSAGE
  restore_host manual
  eval "$1"
  job --status --json --checks
  assert_output '"action":"keep"' '"name":"start","failed":true,"summary":"the job could not start now: ' "$2"
  job --status
  assert_status 1
  job --run
  assert_output "$2"
}

@test "a check fails if a job could not start now" {
  local mount=--mount=type=bind,source=$HERD_ROOT/data,target=/data
  restore_host empty
  write_file "$HERD_ROOT/etc/key" value
  docker network create outside
  write_job manual "--network=outside $mount app:1" "
    networks=(external:outside) secret_names=(key) secret_files=($HERD_ROOT/etc/key)
    directories() { directory $HERD_ROOT/data 0:0 0750 volume=data; }"
  job
  job --status --json --checks
  assert_output '"name":"start"}' '"name":"space"'
  save_host manual
  each_row check_start <<'END'
    rm "$HERD_ROOT/etc/key"                         | for secret key is missing
    docker network rm outside                       | network outside does not exist
    docker run --detach --name=other "$mount" app:1 | container other
END
}

check_usage() { # OPTIONS STATUS MESSAGE
  # shellcheck disable=SC2086 # the options are split on purpose
  job $1
  assert_status "$2"
  assert_output "$3"
}

@test "the options of a job" {
  restore_host empty
  write_job once app:1
  each_row check_usage <<'END'
    --help    | 0 | Deploy job migrate on ops1.
    --restart | 2 | --restart does not apply to a job
    -- more   | 2 | unexpected words after --
END
}

@test "a run that a shutdown has stopped has failed, whatever its exit status" {
  restore_host succeeded
  rm "$files"/{last,succeeded}
  docker fake get migrate id >"$files/interrupted"
  job --status
  assert_status 1
  assert_output 'stopped by a shutdown'
}

@test "a run that docker stop has ended has failed, whatever its exit status" {
  restore_host succeeded
  rm "$files"/{last,succeeded}
  docker fake info DockerRootDir "$HERD_ROOT/docker"
  write_file "$HERD_ROOT/docker/containers/$(docker fake get migrate id)/config.v2.json" \
    '{"HasBeenManuallyStopped":true}'
  job --status
  assert_status 1
  assert_output 'stopped before its end'
}

check_docker_restart() { # LIVE_RESTORE NEWER_FILES RESULT
  local file
  restore_host succeeded
  rm "$files"/{last,succeeded}
  docker fake set migrate finished=2020-01-01T00:00:00.5Z
  docker fake info LiveRestoreEnabled "$1"
  write_file "$HERD_ROOT/run/docker.pid" 1
  touch --date=2019-01-01 "$HERD_ROOT/run/docker.pid"
  for file in $2; do
    write_file "$HERD_ROOT/$file"
  done
  job --status
  assert_output "last run $3"
}

@test "a run that the end of dockerd may have stopped has failed" {
  each_row check_docker_restart <<'END'
    false | run/docker.pid                        | failed
    true  | run/docker.pid etc/docker/daemon.json | failed
    true  | run/docker.pid                        | succeeded
    false |                                       | succeeded
END
}

check_key_change() { # FLAGS OPTIONS EDIT STATUS
  local settings="external_init_env=('KEY PLACE' 'PASSWORD PLACE') secret_names=(key) secret_files=('$FAKE/key')
    secret_env=(PASSWORD=password) secret_env_files=('$FAKE/password')"
  restore_host empty
  write_file "$FAKE/key" old
  write_file "$FAKE/password" old
  write_job manual '--env=PLACE=a --env=KEY=/run/secrets/key app:1' "$settings"
  job
  write_job manual "$1 app:1" "$settings"
  eval "$3"
  job ${2:+"$2"}
  assert_status "$4"
}

@test "the key of external data can change only with its location" {
  local same='--env=PLACE=a --env=KEY=/run/secrets/key' edit="echo new >$FAKE"
  each_row check_key_change <<END
    $same --env=OTHER=1           |                     | :              | 0
    --env=PLACE=a --env=KEY=other |                     | :              | 2
    $same                         |                     | $edit/key      | 2
    $same                         | --run               | $edit/key      | 2
    $same                         |                     | $edit/password | 2
    $same                         | --allow-init-change | $edit/key      | 0
    ${same/=a/=b}                 |                     | $edit/key      | 0
END
}

@test "--init-volume updates an unchanged job that has a volume" {
  restore_host empty
  write_job manual app:1 "directories() { directory '$HERD_ROOT/srv/files' 0:0 0755 volume=files; }"
  job
  job --dry-run --init-volume=files
  assert_output "its volumes are initialized"
}

check_exit() { # EXIT_CODE RESULT
  restore_host succeeded
  docker fake set migrate "exit_code=$1"
  run_bash job/results 'load_project; set_host ops1; service=migrate job_directory=$FAKE run_key=key
    list_containers; id=${container_named[migrate]}; inspect_containers "$id"; read_ended_run "$id"
    echo "${last_run[result]} ${last_run[detail]}"'
  # shellcheck disable=SC2053 # the result is a pattern
  [[ $output == $2 ]] || fail "$output"
}

@test "the exit code decides the result of a run, and the message only describes it" {
  each_row check_exit <<'END'
    0   | succeeded *
    3   | failed * (exit code 3)
    oom | failed * (out of memory)
END
}
