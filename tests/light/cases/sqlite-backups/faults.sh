# Files that SQLite cannot copy or check, and the rights with which it reads them.
# shellcheck disable=SC2016 # the shell in the container expands the scripts

log "a file that SQLite cannot copy is saved with its journal files"
in_app 'rm -rf ./*; mkdir cache; { printf "SQLite format 3\0"; seq 5000000; } >upload
  echo other >upload-wal' </dev/null
sql own.db 'CREATE TABLE names (name)' 'CREATE INDEX by_name ON names (name COLLATE nocase)' \
  'INSERT INTO names VALUES (1), (2)' '.dbconfig defensive off' 'PRAGMA writable_schema = on' \
  "UPDATE sqlite_schema SET sql = replace(sql, 'nocase', 'collation_of_the_app')" >/dev/null
sql excluded.tmp 'CREATE TABLE names (name)'
before=$(in_app 'cksum own.db upload*' </dev/null)
back_up
assert_output "'upload' is saved as it is"
run_job copy-test
assert_output "'own.db' cannot be checked without the extensions of its application"
restore "$id"
assert_equal "the idle database and the upload" "$before" "$(in_app 'cksum own.db upload*' </dev/null)"
assert_equal "the files" "own.db upload upload-wal" "$(list_files | cut -d ' ' -f 1 | xargs)"

log "unless one of them changes, or it is excluded"
in_app 'mkdir -p cache; cp upload cache/; rm -f /tmp/stop
  until [[ -e /tmp/stop ]]; do echo >>upload-wal; echo >>cache/upload; done &>/dev/null &' </dev/null
refused "cannot back up 'upload'" herdc run copy
run_job copy -- --exclude=/data/upload --exclude=/data/upload-wal
in_app 'touch /tmp/stop' </dev/null

log "the restore test finds a damaged database, also if no program has it open"
sql damaged.db 'PRAGMA journal_mode = wal' \
  'CREATE TABLE pairs (a, b)' 'CREATE INDEX by_a ON pairs (a)' 'INSERT INTO pairs VALUES (1, 2)' \
  '.dbconfig defensive off' 'PRAGMA writable_schema = on' \
  "UPDATE sqlite_schema SET sql = replace(sql, 'pairs (a)', 'pairs (b)')" >/dev/null
run_job copy -- --exclude=scratch --exclude=volume --exclude=work
refused "the backup of 'damaged.db' fails SQLite's integrity check" herdc run copy-test

log "SQLite is not root, and sees no secret"
expect 0 workstation herdc exec --rm copy -- bash -c \
  'source /usr/local/lib/backup/sqlite.sh; prepare_sandbox; run_sqlite :memory: "$@"
  stat -c uid=%u /herd-work/tmp/new' \
  - "SELECT writefile('/tmp/new', 1)" "SELECT name FROM fsdir('/')"
assert_output uid=65534 /herd-files/own.db
[[ $output != *secrets* && $output != */backups* ]] || fail "SQLite sees too much: $output"
