# std.backup.files with SQLite databases under a write load, and with files that only look like them.
# shellcheck disable=SC2016 # the shell in the container expands the scripts
use_library <<END
cluster e2e {}
machines ops { hosts = "ops100", address = "$network.100" }
secret key { command = ["echo", "passphrase"] }
volume storage { host_path = "/srv/storage", transient = true } # the test replaces all of its files
group nearby from std.backup.destination { url = "/srv/backups", key = key }

service app {
  image      = std.backup.restic
  on         = ops
  memory     = 256MiB
  cpus       = 2 # a throttled writer would pause
  user       = "1000:1000"
  init       = true
  entrypoint = ["sleep", "infinity"]
  mounts { "/data" = storage }
}
job copy from std.backup.files {
  of = app, source = storage, to = nearby, schedule = "manual", test_schedule = "manual"
  flags = ["--exclude=/data/cache", "--exclude=/data/*.tmp"]
}
END
start_light_hosts ops100
deploy

in_app() { on ops100 docker exec --interactive --workdir=/data app bash -ec "umask 077; $1" - "${@:2}"; } # SCRIPT ARG…
sql() { in_app 'sqlite3 -bail "$@"' "$@" </dev/null; }                                                    # FILE SQL…
list_files() { in_app 'find . -type f ! -name ".herd-volume*" -printf "%P %U:%G %m\n" | sort' </dev/null; }
run_job() { expect 0 workstation herdc run "$@"; }

# back_up: sets $id.
back_up() {
  run_job copy
  id=$(grep -oP 'snapshot \K\w+(?= saved)' <<<"$output")
}

restore() { # ID
  on ops100 sh -c 'rm -r /srv/storage/*'
  run_job copy-restore -- "$1"
}

sections load faults
