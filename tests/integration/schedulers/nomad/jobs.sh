# shellcheck shell=bash disable=SC2154 # a part of ../nomad_launch.sh

# batch COMMAND [FIELDS]: declares a job of each kind. `migrate` runs COMMAND.
batch() {
  declare_only <<END
volume results { host_path = "/srv/results" }
component job step { image = box, memory = 32MiB, cpus = 0.1, entrypoint = ["sh", "-c"], \
  mounts { "/results" = results } }
job migrate from step { args = ["$1"], after = [prepare], ${2-} }
job prepare from step { args = ["echo prepare >>/results/once"] }
job report from step { schedule = "* * * * *", time_zone = "Europe/Berlin", \
  args = ["echo \$WORD >/results/report"], env { WORD = word } }
job restore from step {
  schedule = "manual"
  args     = ["echo restored in \$PWD on \$(hostname) with \$(cat /conf/empty /conf/file /conf/word) \$0; sleep 5", \
    "as \(word)"]
  workdir  = "/bin"
  hostname = "worker"
  config { to = "/conf", content { file = "{{{ x }}} \${HOST}", empty = "", word = " {{ in \(word) }}" } }
  allow HERD3043 because "a test"
}
END
}

log "run-once jobs run in order, and again only after a failure or with a new definition"
mkdir -p /srv/results
batch 'echo no database >&2; sleep 5; exit 7' # Nomad can lose the last output of a task that exits at once
launch 1
assert_output 'no database'
assert_output 'Exit Code: 7'
launch 1 --status migrate
assert_output 'nomad/migrate: failed, up to date'
launch 1
batch 'echo migrate >>/results/once'
launch 0
assert_output 'nomad/web: remove: no longer declared (--prune removes it)'
nomad system gc
batch 'echo migrate >>/results/once' 'pids = 100'
launch 0
assert_output 'nomad/migrate: update in place'
assert_equal "the runs" prepare,migrate "$(paste -sd , /srv/results/once)"

log "a manual job runs on request, and a scheduled job by itself"
HERD_SECRETS='' launch 0 --status restore
assert_output 'nomad/restore: manual, up to date'
HERD_SECRETS='' launch 0 --run restore
assert_output "restored in /bin on worker with {{{ x }}} \${HOST} {{ in red }} as red"
launch 0 --status --json restore
assert_equal "the report" '["succeeded",true]' \
  "$(jq -c 'select(.kind == "job") | [.health, has("last_run")]' "$WORK/out")"
wait_for 180 "the scheduled run" grep -x red /srv/results/report
HERD_SECRETS='' launch 0 --run report
assert_output 'nomad/report: succeeded'
sed -i 's/"\* \*/"5 */' cluster.herd
compile
launch 0 --dry-run report
assert_output 'nomad/report: update in place'
