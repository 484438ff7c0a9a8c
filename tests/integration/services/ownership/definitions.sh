#!/usr/bin/env bash
# Runs on the virtual host of ownership.sh, with its source.
set -euo pipefail
# shellcheck source=tests/integration/services/ownership/caller.sh
source "$(dirname "${BASH_SOURCE[0]}")/caller.sh"

core=$sent/tree/core
export HERD_SECRETS=$sent/secrets

compile_job() { # FIELDS
  compile production "\$a job report { image = db.image, on = \"box1\", schedule = \"manual\", timeout = 60s, $1 }"
}

# change_job FIELDS: deploys another definition, which the dry run must announce.
change_job() {
  compile_job "$1"
  call 0 probe '' '' "$release" 'service:report=core/report.sh --dry-run'
  reported '.resource == "report" and .action == "update"'
  deploy report
}

assert_job_prints() {
  expect 0 /var/lib/herd/releases/*/services/report/core/report.sh --run
  logged "$1"
}

log "a job's arguments change their order"
compile_job 'args = ["/busybox", "echo", "from", "to"]'
deploy report
change_job 'args = ["/busybox", "echo", "to", "from"]'
assert_job_prints "to from"

log "a repeated argument is removed"
change_job 'args = ["/busybox", "echo", "-v", "-v", "end"]'
change_job 'args = ["/busybox", "echo", "-v", "end"]'

log "a new variable has the value that denotes an absent one"
change_job 'args = ["/busybox", "env"]'
change_job 'args = ["/busybox", "env"], env { COMPRESSION = "none" }'
assert_job_prints COMPRESSION=none

log "repeated flags change their order"
change_job 'args = ["/busybox", "true"], dns = ["10.82.0.2", "10.82.0.3"]'
change_job 'args = ["/busybox", "true"], dns = ["10.82.0.3", "10.82.0.2"]'

log "an allowed change of a job's volume stays allowed, although the program has an option --mount"
compile_job 'args = ["/busybox", "touch", "/out/report"], mounts { "/out" = dumps }'
deploy report
expect 0 "$core/report.sh" --run
compile_job 'args = ["/busybox", "echo", "--mount=/out"]'
expect 2 "$core/report.sh"
expect 0 "$core/report.sh" --allow-data-change=dumps
compile_job 'args = ["/busybox", "echo", "-v", "--mount=/out"]'
expect 0 "$core/report.sh"

log "a rollback restores the restart policy, although the program has an option --restart"
compile production 's|"sleep", "9999"|"sh", "-c", "exec /busybox sleep 9999", "--restart=never"|'
expect 0 "$core/db.sh"
compile production 's|"sleep", "9999"|"false"|'
expect 1 "$core/db.sh" --wait 3
[[ $("$docker" container inspect --format '{{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' \
  db) == 'running always' ]] ||
  fail "the previous container would not restart after a crash"
logged "argument 1: sh -> false"
