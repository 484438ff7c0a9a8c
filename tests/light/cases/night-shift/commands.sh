# shellcheck shell=bash disable=SC2154 # run.sh has the variables
log "the status, the logs, a restart and a job"
guide 0 --status
assert_output 'web1 db: running, health healthy' 'web2 migrate: '
guide 0 'docker logs'
assert_output 'ready to accept connections'
on ops110 docker stop web >/dev/null
guide 2 --status
guide 0 --restart
assert_equal "the state of web" running "$(on ops110 docker inspect --format '{{.State.Status}}' web)"
guide 0 db-backup.sh
assert_output 'backup command end: completed successfully'
