expect 0 workstation sh -c 'herdc exec db -- pg_dump --username=app --no-privileges app >/root/app.sql'
sed -i '/^service db {/,/} # db/d; /^job db-backup/d' "$source/cluster.herd"
declare_in_project <<'END'
volume converted-data { host_path = "/srv/db-converted" }
service db from std.postgres.server {
  on = ops, memory = 256MiB, cpus = 1, username = "app", password = password["db"], locale = "en_US.UTF-8"
  ports { sql = { listen = 5432, publish = false } }
  mounts { "/data" = converted-data }
}
END
deploy --only db --skip-check db=HERD7053 --allow-data-change data-db
expect 0 workstation herdc exec db -- psql --single-transaction --set=ON_ERROR_STOP=1 --file=- app <"$home/app.sql"
deploy --prune
assert_notes db
