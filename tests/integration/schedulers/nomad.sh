#!/usr/bin/env bash
# Runs one short job on `nomad agent -dev` with a real dockerd, and lets Nomad validate the jobs of the golden case.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"
# shellcheck source=tests/integration/schedulers/nomad/host.sh
source "$integration/schedulers/nomad/host.sh"
enter_nomad_host "$@"

start_nomad -dev
export NOMAD_ADDR=http://10.82.0.5:4646
wait_for 120 "the Nomad client" has_docker_client
unset NOMAD_ADDR

cat >cluster.herd <<'END'
cluster demo { domain = "example.com" }
machines ops { hosts = "box1", address = "10.82.0.5" }
base debian { repository = "docker.io/library/debian", tag = "bookworm-20260824-slim" }
image box { base = debian, steps = [{ run = "true" }] }
service nomad { image = box, on = ops, memory = 1GiB, cpus = 1, replication = "single", provides = "nomad",
  ports { http = 4646 } }

# Nomad can lose the last output of a task that exits at once.
job greet { image = box, args = ["sh", "-c", "echo \"$0\"; sleep 5", "hello, ${X:-y}"] }
END
compile

log "a job runs once"
launch 0
assert_output 'nomad/greet: succeeded'
launch 0 --logs greet
# shellcheck disable=SC2016 # the `$` is literal
assert_output 'hello, ${X:-y}'
launch 0
[[ $(<"$WORK/out") == 'nomad/greet: keep' ]] || fail "the second launch: $(<"$WORK/out")"

log "Nomad accepts the golden case without warnings"
for file in "$root"/tests/golden/nomad/jobs/expected/demo/nomad/*.json; do
  expect 0 curl --silent --fail --data-binary "@$file" http://10.82.0.5:4646/v1/validate/job
  jq -e '.Error + .Warnings == ""' "$WORK/out" >/dev/null || fail "$file: $(<"$WORK/out")"
done
log passed
