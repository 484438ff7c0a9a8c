# The checks of Valkey and etcd.
log "Valkey stops writing its log"
on ops110 docker exec cache valkey-cli config set appendonly no
await_status 1 'the log of changes has been turned off'
on ops110 docker exec cache valkey-cli config set appendonly yes
await_status 0

log "etcd fills up"
fill_etcd() { head -c 500000 /dev/zero | tr '\0' x | on ops120 docker exec --interactive etcd etcdctl put filler; }
while fill_etcd; do :; done
await_status 1 'etcd is full'
