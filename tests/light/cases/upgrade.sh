# Usage: tests/light/run.sh upgrade COMMIT
# A released herdc deploys the starter, and makes a backup. This one then operates that cluster without any override,
# and loses no row.

# shellcheck source=tests/harness/rigs/release.sh
source "$harness/rigs/release.sh"
write_released_starter

change_greeting() { change app/app.py 'Hello from herdc' 'Hello again'; }

# The machines have no internet access, so they start with the images of the new version too.
cp -r "$source" "$WORK/upgraded"
source=$WORK/upgraded change_greeting
source=$WORK/upgraded compile
cached_images "$WORK/upgraded" "$images"

assert_page() { output=$(page ops100) && assert_output "$1"; }
assert_notes() { assert_equal "the rows" "$(seq "$1")" "$(sql 'TABLE notes ORDER BY 1')"; } # COUNT
assert_cluster() {                                                                          # GREETING ROWS
  assert_page "$1" || fail "the page is not served"
  assert_notes "$2"
  assert_equal "the version of PostgreSQL" "$version" "$(sql 'SHOW server_version')"
}
app_image() { on ops100 docker inspect --format '{{.Image}}' web; }

deploy_release
version=$(sql 'SHOW server_version')
released_app=$(app_image)
before_upgrade=$(sql 'SELECT now()')
log "$release runs PostgreSQL $version"
cp --remove-destination "$HERDC" "$home/bin/herdc"

log "the status, which reports the files and the images of the release as drift"
expect '0 1' workstation herdc status
assert_matches '^ops100 +db +healthy '

log "a deployment"
change_greeting
cp "$images/built.json" "$tree/images/"
deploy --wait 300
commit "Upgrade herdc"
assert_cluster 'Hello again' 101
expect 0 workstation herdc status
add_rows 102 102

log "a rollback to the deployment of the release"
expect 0 workstation herdc rollback --yes --wait 300
assert_cluster 'Hello from herdc' 102
assert_equal "the image of the app" "$released_app" "$(app_image)"

log "a restore of the latest state"
for _ in {1..5}; do
  sql "SELECT pg_logical_emit_message(true, 'test', ''), pg_switch_wal()" >/dev/null
done
change cluster.herd '/db"' '/db2"'
deploy --wait 300 --restore db-data
assert_cluster 'Hello again' 102

# It follows the timeline of the first restore, but stops several segments before that has begun.
log "a second restore, to a time before the upgrade"
change cluster.herd '/db2"' '/db3"'
change cluster.herd '= backups' "= backups, restore = \"$before_upgrade\""
deploy --wait 300 --restore db-data
assert_cluster 'Hello again' 101
expect 0 workstation herdc status
