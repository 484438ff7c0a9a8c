run_job maria-backup
expect 0 workstation env HERD_HOST=ops100 generated/e2e/core/maria.sh --print
assert_output "source=/srv/maria,target=/var/lib/mysql"
image=$(on ops100 docker inspect --format '{{.Image}}' maria)

echo "cluster e2e {}
machines ops { hosts = \"ops100\", address = \"$network.100\", retired = [\"ops100\"] }" >"$source/cluster.herd"
deploy --prune
assert_empty "the containers" on ops100 docker ps --all --quiet

on ops100 docker run --detach --name=maria --hostname=maria --volume=/srv/maria:/var/lib/mysql "$image"
wait_for 60 "MariaDB" in_maria 'SELECT 1'
assert_notes maria

log "restic alone reads the backups"
# shellcheck disable=SC2016 # the shell on the host expands it
expect 0 ops100 sh -c 'docker run --rm --volume=/srv/backups:/srv/backups --env=RESTIC_PASSWORD=old-backup \
  --entrypoint=restic "$(docker image ls --quiet "*/restic" | head -n 1)" \
  --repo /srv/backups/maria-backup dump latest /dump/databases.sql'
assert_output precious
