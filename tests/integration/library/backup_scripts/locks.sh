# shellcheck shell=bash disable=SC2154 # backup_scripts.sh has the variables
# Dumps of MariaDB under a load of writes, whose tables must all be from one moment.

maria() { in_jail mariadb --batch --skip-column-names "$@"; } # ARGUMENT…
sql() { maria --execute="$1"; }                               # STATEMENTS

# dump_job USER ARGUMENT…
dump_job() {
  local -a login=("MYSQL_USER=$1" MYSQL_PASSWORD=secret)
  if [[ $1 == root ]]; then
    login=(MYSQL_ROOT_PASSWORD=secret)
  fi
  in_job BACKUP_SERVER=127.0.0.1 "${login[@]}" bash /tools/dump/main.sh "${@:2}"
}

# Each table gets the next number only after the one before it.
count_up() { yes 'UPDATE a SET n = n + 1; UPDATE m SET n = n + 1; UPDATE z SET n = n + 1;' | maria app; }
has_counted() { (($(sql 'SELECT n FROM app.z') > 0)); }

# back_up_under_load STATUS USER
back_up_under_load() {
  sql 'UPDATE app.a, app.m, app.z SET a.n = 0, m.n = 0, z.n = 0'
  start writer count_up
  wait_for 60 "a write" has_counted
  expect "$1" dump_job "$2" backup
  sql "KILL $(sql "SELECT id FROM information_schema.processlist WHERE db = 'app' AND user = 'root' LIMIT 1")"
  wait "$started" || true
}

assert_one_moment() { # USER
  expect 0 dump_job "$1" restore --replace
  assert_equal "whether the tables are from one moment" 1 \
    "$(sql 'SELECT a.n >= m.n AND m.n >= z.n AND z.n >= a.n - 1 FROM app.a, app.m, app.z')"
}

in_jail install -d -o mysql /run/mysqld
start mariadb in_jail mariadbd --user=mysql --skip-name-resolve --innodb-flush-log-at-trx-commit=0
wait_for 60 "MariaDB" sql 'SELECT 1'
sql "CREATE DATABASE app; USE app;
  CREATE USER root@'%' IDENTIFIED BY 'secret', owner IDENTIFIED BY 'secret', reader IDENTIFIED BY 'secret';
  GRANT ALL ON *.* TO root@'%'; GRANT ALL ON app.* TO owner; GRANT SELECT, EVENT, TRIGGER, SHOW VIEW ON app.* TO reader;
  CREATE TABLE a AS SELECT 0 AS n; CREATE TABLE m LIKE a; CREATE TABLE z LIKE a;
  INSERT INTO m VALUES (0); INSERT INTO z VALUES (0);
  CREATE TABLE ballast AS SELECT seq FROM seq_1_to_50000; CREATE TABLE sessions (n int) ENGINE = MEMORY"

log "InnoDB needs no lock, although the server's own tables are those of Aria"
back_up_under_load 0 root
[[ $output != *"writers wait"* ]] || fail "the tables were locked"
assert_one_moment root

log "MyISAM and Aria are locked, also by a login that owns only one database"
sql 'ALTER TABLE app.m ENGINE = Aria'
back_up_under_load 0 root
assert_one_moment root
sql 'ALTER TABLE app.z ENGINE = MyISAM'
back_up_under_load 0 owner
assert_one_moment owner

log "a login that cannot lock them still saves them, and fails until it may"
expect 1 dump_job reader backup
assert_output "Grant LOCK TABLES" "has everything"
sql 'GRANT LOCK TABLES ON app.* TO reader'
back_up_under_load 0 reader
assert_one_moment root
in_jail mariadb-admin shutdown
