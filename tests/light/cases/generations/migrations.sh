# A restore to a time before a migration runs that again.
before=$(sql "$at" 'SELECT now()')
change cluster.herd 'notes (number int)' 'notes (number int); CREATE TABLE IF NOT EXISTS later ()'
deploy "${slow[@]}"
add_data 4

change cluster.herd '"/srv/db"' '"/srv/db2"'
change cluster.herd '# restore' "restore = \"$before\""
expect 0 workstation herdc deploy --dry-run --restore db-data
assert_output 'runs again if its last run is newer than the backup'
deploy --restore db-data "${slow[@]}"
assert_output 'job migrate is newer, so it runs again'
assert_equal "the migration's table" 0 "$(sql "$at" 'SELECT count(*) FROM later')"
change cluster.herd "restore = \"$before\"" '# restore'
