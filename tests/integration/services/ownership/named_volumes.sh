#!/usr/bin/env bash
# Runs on the virtual host of ownership.sh, with its source.
set -euo pipefail
# shellcheck source=tests/integration/services/ownership/caller.sh
source "$(dirname "${BASH_SOURCE[0]}")/caller.sh"

core=$sent/tree/core
export HERD_SECRETS=$sent/secrets
named='s|host_path = "/srv/rows"||' volume=shop-production_rows
external() { printf 's|host_path = "/srv/rows"|external { driver = "local", %s }|' "$1"; }

log "a new volume belongs to the user of the image, and survives a replacement"
import_image tiny --change 'USER 472'
compile production "$named"
expect 0 "$core/db.sh" --dry-run
expect 1 "$docker" volume inspect "$volume"
expect 0 "$core/db.sh"
in_db 'echo row >/data/table'
compile production "$named"'; s/"old"/"new"/'
expect 0 "$core/db.sh"
assert_row /data/table

log "another volume, a directory and no mount are refused"
for edit in "$(external 'name = "other"')" '' "$named"'; /"\/data" = rows/d; /volume rows/d'; do
  compile production "$edit"
  call 0 probe '' '' "$release" 'service:db=core/db.sh --dry-run'
  reported '.abandons == ["rows"]'
  expect 2 "$core/db.sh"
  assert_row /data/table
done

log "another deployment, and another running container"
compile staging "$(external "name = \"$volume\"")"'; s/service db/service other/'
expect 2 "$core/other.sh"
logged "holds data of another deployment"
compile production "$named"
"$docker" rm --force --volumes db >/dev/null
pet shop-db-1 --volume "$volume:/db"
expect 2 "$core/db.sh"
logged "the running container shop-db-1 writes to $volume"
"$docker" rm --force shop-db-1 >/dev/null

log "a deleted volume"
"$docker" volume rm "$volume" >/dev/null
expect 2 "$core/db.sh"
logged "db had data in the Docker volume $volume"
expect 0 "$core/db.sh" --init-volume="$volume"

log "the options reach the driver, and a change of them is refused"
mkdir -m 0777 /srv/exported /srv/other
options='options { type = "none", o = "bind,noatime", device = "/srv/exported" }'
compile production "$(external "$options")"
expect 0 "$core/db.sh" --allow-data-change=rows
in_db 'echo row >/data/table'
expect 0 test -s /srv/exported/table
expect 0 "$core/db.sh" --status
compile production "$(external "${options/exported/other}")"
expect 2 "$core/db.sh"
logged "exists with another driver or other options"

log "adoption with the volume of a Compose project"
"$docker" rm --force db >/dev/null
pet db --user 0 --volume shop_pgdata:/data
in_db 'echo row >/data/table'
compile production "$named"
expect 2 "$core/db.sh" --adopt
logged 'name = "shop_pgdata"'
compile production "$(external 'name = "shop_pgdata"')"
expect 0 "$core/db.sh" --adopt
"$docker" rm db.pre-herd >/dev/null
"$docker" volume prune --force >/dev/null
assert_row /data/table
