#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# When a job without a schedule runs again: as the guard of a volume, and after a restore.
load harness

data=$HERD_ROOT/srv/db
files=$HERD_ROOT/var/lib/herd/jobs/once

# write_job SETTINGS [FLAG]: the job reads a volume whose service has a user that the compiler does not know.
write_job() {
  write_file "$GENERATED/core/once.sh" 'set -euo pipefail' 'source "$GENERATED/runtime/import.sh"' 'import job/main' \
    "definition() { run_command=(docker run --detach --name=once --restart=no --env=FAKE=exit-0 ${2-} app:1 up); }" \
    "directories() { directory '$data' 0:0 0755 read-only; }" \
    'service=once hosts=(ops1) job=once' 'at_host() { :; }' "$1" 'job_main "$@"'
}

job() { run_script core/once.sh "$@"; }

setup_file() {
  new_host
  docker fake image app:1 id=sha256:1 user=999
  write_file "$HERD_ROOT/var/lib/herd/owners/shop/history" 'shop ops1 shop::ID'
  write_file "$HERD_ROOT/var/lib/herd/owners/shop/services/once"
  write_file "$HERD_ROOT/var/lib/herd/owners/shop/services/db"
  write_job 'guarded_volumes=(rows)'
  job
  save_host succeeded
}

setup() { restore_host succeeded; }

@test "a Docker client that cannot identify the job to the firewall is refused before any change" {
  local isolated='is_isolated=yes; networks=(default); prepare_network() { :; }; has_current_access() { :; }'
  write_job "$isolated" --network=herd-shop
  job
  deployed=$(<"$files/definition")
  docker fake info ClientVersion 29.5.2
  job
  assert_status 0 # it need not run again

  write_job "$isolated" '--network=herd-shop --env=A=2'
  for option in '' --dry-run --run; do
    job ${option:+"$option"}
    assert_status 2
    assert_output 'the Docker client 29.5.2 cannot pass'
    refute_called 'docker rm *'
    assert_equal "$deployed" "$(<"$files/definition")"
  done
}

check_guard() { # FLAG OPTION ARGUMENTS
  restore_host succeeded
  write_job 'guarded_volumes=(rows)' "$1"
  job ${2:+"$2"}
  assert_status 0
  if [[ -n ${3-} ]]; then
    assert_called "docker create * $3"
  else
    refute_called 'docker start *'
  fi
  job
  refute_called 'docker start *'
}

@test "a guard runs again after each change, a move and --init-volume" {
  each_row check_guard <<'END'
                |                         |
    --memory=1g |                         | up
                | --claim                 | up --claim
                | --init-volume=rows      | up --init
                | --init-volume=ops2:rows |
                | --init-volume=other     |
END
}

@test "an earlier success does not excuse a guard that has failed, but a boot does not depend on it" {
  fail_docker 'start *'
  job --claim
  assert_status 1
  clear_docker_rules
  HERD_BOOT=yes job
  assert_status 0
  job
  assert_called 'docker start once'
}

@test "a first backup runs again for new inputs only, until it succeeds" {
  local settings='is_first_backup=yes may_fail=yes config_files=(core/once/key)'
  write_file "$GENERATED/core/once/key" right
  write_job "$settings"
  job
  write_job "$settings" --memory=1g
  job
  refute_called 'docker start *'

  write_file "$GENERATED/core/once/key" wrong
  write_job "$settings" --env=FAKE=exit-1
  job
  assert_status 1 # nothing else would report the failure
  HERD_RELEASE=$GENERATED job --json
  assert_status 0
  assert_called 'docker start *'

  write_job "$settings"
  job
  assert_called 'docker start *'
  write_file "$GENERATED/core/once/key" other
  job
  assert_called 'docker start *'
}

@test "a volume that a guard has created gets the user of its service, once" {
  write_service db "--restart=always --mount=type=bind,source=$data,target=/data app:1" \
    "directories() { directory '$data' 0:0 0755 volume=rows; }"
  run_script core/db.sh
  assert_status 0
  assert_called "chown -- 999:0 $data"
  run_script core/db.sh
  refute_called "chown * $data"
}

check_restore() { # FIRST_SUCCESS LAST_SUCCESS [RUNS]
  local id key
  restore_host succeeded
  write_job :
  read -r id key _ <"$files/last"
  write_file "$files/succeeded" 'other 2020-01-01 00:00:00 UTC' "$key 2026-01-01 $1 UTC"
  write_file "$files/last" "$id $key succeeded 2026-01-01 $2 UTC"
  run_bash deploy/migrations 'forget_runs once "$1"' "$(date --date='2026-01-01 12:00:00 UTC' +%s)"
  assert_status 0
  grep -q '^other ' "$files/succeeded"
  job
  assert_equal "${3:+docker start once}" "$(calls 'docker start *')"
  assert_output "${3:+the data is older than the last run}"
}

@test "a job is pending if it has succeeded since the time of a backup" {
  each_row check_restore <<'END'
    11:59:59 | 11:59:59 |
    12:00:00 | 12:00:00 | yes
    11:00:00 | 13:00:00 | yes
END
}
