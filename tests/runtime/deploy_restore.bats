#!/usr/bin/env bats
# shellcheck disable=SC2016,SC2154
# The steps of the playbook's restore.yml on a host. light/night-shift runs them with the real Ansible and backups.
load harness
load deploy

data=$HERD_ROOT/srv/db

# write_job NAME KIND [SETTINGS]: its process ends at once, with status 0.
write_job() {
  write_file "$GENERATED/core/$1.sh" 'set -euo pipefail' 'source "$GENERATED/runtime/import.sh"' 'import job/main' \
    "definition() { run_command=(docker run --detach --name=$1 --restart=no --env=FAKE=exit-0 db:1); }" \
    "service=$1 hosts=(ops1) job=$2" 'at_host() { :; }' "${3-}" 'job_main "$@"'
}

# step STATUS OPERATION NAME [MEMBERS]: MEMBERS replace those of the step, as keyword arguments of Python.
step() {
  write_file "$FAKE/step.py" 'import sys' 'from herd import host, restore' \
    "step = dict(deployment='shop', identity='shop::ID', host='ops1', token='night', user='ann', machine='laptop',
      wait=5, break_lock='', storage=['$data'], name='$3', volume='rows', backup='', services=['db', 'undeployed'],
      is_dry_run=False, is_forced=False)" \
    "try: print(restore.take_step('$2', dict(step, ${4-})))" 'except host.Failure as error: sys.exit(str(error))'
  write_file "$FAKE/step.sh" "PYTHONPATH='$repository/runtime/playbook/roles/herd/module_utils' python3 -B \"\$1\""
  run_script "$FAKE/step.sh" "$FAKE/step.py"
  assert_status "$1"
}

assert_state() { assert_equal "$1" "$(docker fake get db state)"; }
assert_untouched() { assert_state running && assert_equal wrong "$(<"$data/table")"; }

setup_file() {
  local name directory="directories() { directory '$data' 70:70 0700 volume=rows 'shared=db,(jobs)'; }"
  new_locked_host
  docker fake image db:1
  write_service db "--restart=always --mount=type=bind,source=$data,target=/data db:1" "$directory"
  write_job restorer manual "restores=(rows); $directory"
  write_job migrate once
  mkdir -p "$RELEASES/services" "$STATE/tree"
  ln -s "$GENERATED" "$RELEASES/tree" # which has the name of its directory, like a release
  ln -s "$GENERATED" "$STATE/tree/shop"
  for name in db restorer migrate; do
    run_script "core/$name.sh"
    assert_status 0
    ln -s "$GENERATED" "$RELEASES/services/$name"
  done
  write_file "$data/table" wrong
  write_file "$OWNER/record" "$(printf 'restorer\tdata\t/data\tops1\t%s\trows' "$data")"
  rm "$LOCK"
  save_host deployed
}

setup() {
  restore_host deployed
  on_docker 'logs *' 'echo backup-time 1800000000; exit'
}

@test "a restore keeps the present files, and its service stays stopped until it has succeeded" {
  step 1 fill restorer
  assert_output 'has written no data' 'db stays stopped' "$data.before-restore."
  run_script core/db.sh
  assert_output 'was stopped on request'

  on_docker --nth=2 'start *' "echo right >'$data/table'" # the first run prints the time
  step 0 fill restorer
  assert_output 'is from 2027-01-15 08:00:00 UTC'
  assert_state exited
  step 0 start db
  assert_state running
  assert_equal 'right wrong' "$(cat "$data/table" "$data".before-restore.*/table | xargs)"
}

@test "nothing stops in a dry run, with a lock, for another path, or without a backup" {
  step 0 fill restorer is_dry_run=True
  assert_output 'would stop db on ops1'
  write_file "$LOCK" 'other {"user":"bob","machine":"ci"}' shop::ID
  step 1 fill restorer
  assert_output 'locked by bob@ci' herd_break_lock=other
  step 1 fill restorer 'break_lock="other", storage=["/srv/new"]'
  assert_output 'is not deployed with /srv/new'
  clear_docker_rules
  step 1 fill restorer
  assert_output 'has not printed the time'
  assert_untouched
  [[ ! -e $LOCK ]]
}

@test "no file moves while a service that the checkout lacks is writing" {
  step 1 fill restorer 'services=[]'
  assert_output 'the running container db writes to'
  assert_untouched
}

@test "a migration runs again only if it is newer than the backup" {
  step 0 forget migrate "backup_time=$((EPOCHSECONDS + 60))"
  step 0 migrate migrate
  assert_output "'changed': False"
  step 0 forget migrate backup_time=1
  step 0 migrate migrate
  assert_output "'changed': True"
}
