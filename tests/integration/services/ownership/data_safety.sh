#!/usr/bin/env bash
# Runs on the virtual host of ownership.sh, with its source.
set -euo pipefail
# shellcheck source=tests/integration/services/ownership/caller.sh
source "$(dirname "${BASH_SOURCE[0]}")/caller.sh"

core=$sent/tree/core state=/var/lib/herd
export HERD_SECRETS=$sent/secrets

log "a new directory belongs to the user of the image"
import_image tiny --change 'USER 472'
compile production
expect 0 "$core/db.sh"
in_db 'echo row >/data/table'

log "pruning deletes the secrets and keeps the data"
expect 0 test -s "$state/secrets/db/password"
compile production 's/service db/service other/; /rows/d; /secrets =/d'
expect 0 "$core/box-up.sh" --prune
expect 1 grep -rq hunter2 "$state"
expect 0 test -s /srv/rows/table

log "an anonymous volume survives a replacement, a rollback and the removal of the container"
import_image tiny --change 'VOLUME /data/inner'
compile production
expect 0 "$core/db.sh"
in_db 'echo row >/data/inner/table'
compile production 's/"old"/"new"/'
expect 0 "$core/db.sh"
assert_row /data/inner/table
compile production 's/"sleep", "9999"/"false"/'
expect 1 "$core/db.sh"
assert_row /data/inner/table
"$docker" rm --force db db.failed >/dev/null
compile production
expect 0 "$core/db.sh"
assert_row /data/inner/table

log "a mount that would hide it, and its loss, are refused"
compile production 's|"/data" = rows|&, "/data/inner" = dumps|'
call 0 probe '' '' "$release" 'service:db=core/db.sh --dry-run'
reported '.abandons == ["/data/inner"]'
expect 2 "$core/db.sh"
assert_row /data/inner/table
compile production
lost=$("$docker" inspect --format '{{range .Mounts}}{{with .Name}}--init-volume={{.}} {{end}}{{end}}' db)
"$docker" rm --force --volumes db >/dev/null
"$docker" volume prune --force >/dev/null
expect 2 "$core/db.sh"
logged "db had data in /data/inner"
# shellcheck disable=SC2086 # one option for each volume
expect 0 "$core/db.sh" $lost

log "another running container writes to the directory"
"$docker" rm --force db >/dev/null
for mount in /srv/rows /srv /srv/rows/inner; do
  pet shop-db-1 --volume "$mount:/db"
  expect 2 "$core/db.sh"
  logged "the running container shop-db-1 writes to $mount"
  call 0 probe '' '' "$release" 'service:db=core/db.sh --dry-run'
  reported '.error // "" | contains("shop-db-1")'
  assert_empty "the container of db" "$docker" ps --all --quiet --filter 'name=^db$'
  "$docker" rm --force shop-db-1 >/dev/null
done
pet reader --volume /srv/rows:/db:ro
pet writer --volume /srv/dumps:/dumps
expect 0 "$core/db.sh"
expect 2 "$core/dump.sh" --run
compile production 's|"/srv/dumps"|&, shared = true|'
expect 0 "$core/dump.sh" --run

log "adoption needs a container, and each of its writable mounts"
"$docker" rm --force db >/dev/null
expect 2 "$core/db.sh" --adopt
logged "there is no container db to adopt"
pet db --volume /srv/rows:/data --volume /srv/logs:/logs --volume named:/named
in_db 'echo row >/data/inner/adopted'
expect 2 "$core/db.sh" --adopt --drop-mount=/named
logged --drop-mount=/logs
expect 2 "$core/db.sh" --adopt --drop-mount=/logs
logged "in the Docker volume named"
expect 0 "$core/db.sh" --adopt --drop-mount=/logs --drop-mount=/named
assert_row /data/table
assert_row /data/inner/adopted

log "variables that only initialization reads"
initialized='s/base = std.debian.base/&, init_env = ["LEVEL", "KEY", "KEY_FILE"]/'
for variable in 'KEY = password' 'KEY_FILE = "/run/secrets/password"'; do
  compile production "$initialized; s|LEVEL = \"old\"|&, $variable|"
  expect 0 "$core/db.sh" --allow-init-change
  echo other >"$HERD_SECRETS/password"
  expect 2 "$core/db.sh"
  logged "${variable%% *} has changed"
done
compile production "$initialized; s/\"old\"/\"new\"/"
expect 2 "$core/db.sh"
logged "LEVEL has changed"
expect 0 "$core/db.sh" --allow-init-change

log "a failed update keeps the new secrets"
"$docker" rm --force db.pre-herd >/dev/null
compile production
deploy db
compile production 's/"sleep", "9999"/"false"/'
echo row >"$HERD_SECRETS/password"
call 0 lock "$holder" ''
call 0 deliver "$release"
call 1 update "$release" db
assert_row /run/secrets/password

log "if the disk is nearly full, unused images are removed before new files and images arrive"
import_image "tiny:$(printf %032d 1)" --change 'LABEL org.herdc.built-for=shop'
compile production 's/"sleep", "9999"/"sh", "-c", "\/busybox sleep 4; exit 1"/'
# Only the script sees the full disk, so that dockerd can go on working.
fill_disk='mount -t tmpfs -o size=1m full /var/lib/docker && fallocate --length 1M /var/lib/docker/file'
expect 0 unshare --mount sh -c "$fill_disk"' && exec "$@"' - \
  bash "$sent/tree/machines/deploy.sh" "${owner[@]}" "$host" "$token" deliver "$release"
expect 1 "$docker" image inspect "tiny:$(printf %032d 1)"

log "a crash loop"
call 0 update "$release" db
has_crashed() { (($("$docker" inspect --format '{{.RestartCount}}' db) >= 3)); }
wait_for 90 "three restarts" has_crashed
call 0 probe '' '' "$release" 'service:db=core/db.sh --status'
reported '.health == "crash loop" and (.restart_count | tonumber) >= 3'
expect 1 "$core/db.sh" --status
expect 1 "$core/db.sh"
