# Ten backups under a write load, in both journal modes.
# shellcheck disable=SC2016 # the shell in the container expands the scripts

# The journal mode of each database. The writer of the last one opens it for each transaction, which deletes its WAL.
declare -A modes=([rollback.db]=delete ['db/w[a]l *.db']=wal [reopened.db]=wal)
committed() { in_app 'tail -n 1 "/tmp/${1##*/}.log"' "$1" </dev/null; } # DATABASE
has_committed() { (($(committed "$1") > $2)); }                         # DATABASE ROWS

# Each transaction adds a row and changes pages all over the file. The writer then prints the number of rows.
in_app 'mkdir db; cat >/tmp/write' <<'END'
transaction='BEGIN IMMEDIATE; INSERT INTO rows DEFAULT VALUES;
  UPDATE ballast SET value = randomblob(500) WHERE rowid IN (abs(random()) % 5000, abs(random()) % 5000);
  COMMIT; SELECT max(rowid) FROM rows;'
repeat() { until [[ -e /tmp/stop ]]; do "$@" && sleep 0.02; done; }
if [[ $1 == reopened.db ]]; then
  repeat sqlite3 -bail -cmd '.timeout 60000' "$1" "$transaction"
else
  repeat echo "$transaction" | sqlite3 -bail -cmd '.timeout 60000' "$1"
fi
END
for database in "${!modes[@]}"; do
  sql "$database" "PRAGMA journal_mode = ${modes[$database]}" 'CREATE TABLE rows (unused)' \
    'CREATE TABLE ballast AS SELECT randomblob(500) AS value FROM generate_series(1, 5000)' \
    'CREATE INDEX by_value ON ballast (value)' >/dev/null
  in_app 'bash /tmp/write "$1" >"/tmp/${1##*/}.log" 2>>/tmp/errors &' "$database" </dev/null
done

log "ten backups under a write load"
ids=()
declare -A rows=() # those that were committed before a backup, by its number and the database
for round in {0..9}; do
  for database in "${!modes[@]}"; do
    wait_for 60 "a further write to $database" has_committed "$database" "${rows["$((round - 1)) $database"]-0}"
    rows["$round $database"]=$(committed "$database")
  done
  back_up
  ids+=("$id")
done
run_job copy-test
test_log=$output
assert_empty "the files of other users" on ops100 find /srv/storage -type f ! -uid 1000 ! -name '.herd-volume*'
in_app 'touch /tmp/stop' </dev/null
wait_for 60 "the writers to end" on ops100 sh -c '! docker top app | grep -q -e sqlite3 -e /tmp/write'
assert_empty "the errors of the writers" on ops100 docker exec app cat /tmp/errors

log "each restores to valid databases with all committed rows"
for round in {0..9}; do
  restore "${ids[round]}"
  files=$(list_files)
  for database in "${!modes[@]}"; do
    expected=${rows["$round $database"]}
    assert_equal "$database in backup $round" "ok $expected ${modes[$database]}" "$(sql "$database" \
      'PRAGMA integrity_check' "SELECT count(*) FROM rows WHERE rowid <= $expected" 'PRAGMA journal_mode' | xargs)"
  done
  # The last one may have been closed, and saved as it was.
  assert_equal "the files of backup $round" "$(printf '%s 1000:1000 600\n' "${!modes[@]}" | sort)" \
    "$(grep -v '^reopened.db-' <<<"$files")"
done
output=$test_log
assert_output "'rollback.db' has passed" "'db/w[a]l *.db' has passed"
