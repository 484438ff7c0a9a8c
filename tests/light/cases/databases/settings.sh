# A setting is in effect on every member when the deployment ends, or the deployment fails.
assert_setting() { # NAME VALUE
  local host
  for host in "${machines[@]}"; do
    assert_equal "$1 on $host" "$2" "$(sql "$host" db "SHOW $1")"
  done
}
assert_setting max_slot_wal_keep_size 8GB

log "a lower limit, and a setting that ALTER SYSTEM overrides"
on_primary "ALTER SYSTEM SET work_mem = '1MB'" 'SELECT pg_reload_conf()'
change cluster.herd 'wal_keep_size = "16MB"' \
  'wal_keep_size = "16MB", max_connections = 50, work_mem = "6MB", max_slot_wal_keep_size = "32MB"'
deploy "${slow[@]}"
assert_setting max_connections 50
assert_setting work_mem 6MB
await_status 0

log "a manual change that waits for a restart is reported, and restarts nothing"
host=$(a_replica)
sql "$host" db "ALTER SYSTEM SET shared_buffers = '32MB'" 'SELECT pg_reload_conf()'
await_status 1 'wait for a restart: shared_buffers'
refused 'wait for a restart: shared_buffers' herdc deploy --yes "${slow[@]}"
assert_output 'No changes'
sql "$host" db 'ALTER SYSTEM RESET shared_buffers' 'SELECT pg_reload_conf()'

log "a change of the configuration in etcd is drift"
on ops100 docker exec db patronictl edit-config --force --quiet --set synchronous_mode=false
await_status 1 'the configuration in etcd differs'
deploy "${slow[@]}"
await_status 0
assert_equal "the synchronous replicas" 1 \
  "$(on_primary "SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'")"

log "Patroni ignores a parameter that it does not know"
change cluster.herd 'work_mem = "6MB"' 'work_mem = "6MB", work_memory = "7MB"'
refused 'work_memory' herdc deploy --yes --wait 30
change cluster.herd ', work_memory = "7MB"' ''
deploy "${slow[@]}"
await_status 0
