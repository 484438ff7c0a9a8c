# shellcheck shell=bash
# shellcheck disable=SC2034,SC2154 # variables are shared with run.sh and the scenarios
# Starts the machines for examples/database, which becomes the project. ops130 keeps the backups.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this scenario needs Debian 13"
start_machines
new_server ops130
rm -r "${source:?}"/{web,web.vault,generated,cluster.herd}
cp -r "$root/examples/database"/{app,cluster.herd} "$source/"
sed -i "s/10\.0\.0\./$network./g" "$source/cluster.herd"
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
shorten_route_intervals
on workstation ssh-keyscan "$(address_of ops130)" >"$source/known_hosts"
for name in key-db key-cache key-backup alerts-login alerts-node-login; do
  store_secret "$name" <<<"it's \$a \"$name\" #$RANDOM"
done
store_secret key-webhook <<<"http://$network.1:8025/webhook"
openssl ecparam -genkey -noout -name prime256v1 | store_secret key-ca
store_secret key-backup-ssh <"$home/.ssh/id_ed25519"

slow=(--build-network host --wait 300)
sql() { on "$1" docker exec db psql --no-align --tuples-only --command "$2" app; } # HOST QUERY
primary() {
  for host in "${machines[@]}"; do
    if [[ $(sql "$host" 'SELECT pg_is_in_recovery()' 2>/dev/null) == f ]]; then
      echo "$host"
    fi
  done
}

# Patroni promotes only the synchronous replica that it has recorded in etcd, which it does at least two seconds after
# PostgreSQL has one (patroni/ha.py).
is_in_sync() {
  local host query="SELECT count(*), count(*) FILTER (WHERE sync_state = 'sync') FROM pg_stat_replication"
  host=$(primary)
  [[ $(sql "$host" "$query") == '2|1' && $(on "$host" docker exec db patronictl list) == *'Sync Standby'* ]]
}
