# shellcheck shell=bash
# shellcheck disable=SC2154 # variables are shared with run.sh and the scenarios
# Starts the machines for examples/database, which becomes the project. ops130 keeps the backups.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "this scenario needs Debian 13"
start_machines
new_server ops130
rm -r "${source:?}"/{web,web.vault,generated,cluster.herd}
cp -r "$root/examples/database"/{app,cluster.herd} "$source/"
sed -i "s/10\.0\.0\./$network./g" "$source/cluster.herd"
start debian-mirror python3 "$scenarios/deploy/debian_mirror.py" "$switch" "$network.1"
shorten_route_intervals
mkdir "$source/secrets" && echo '*' >"$source/secrets/.gitignore"
for name in db cache alerts backup; do echo "it's \$a \"$name\" #$RANDOM" >"$source/secrets/$name"; done
echo "http://$network.1:8025/webhook" >"$source/secrets/webhook"
openssl ecparam -genkey -noout -name prime256v1 >"$source/secrets/ca"
cp "$home/.ssh/id_ed25519" "$source/secrets/backup-ssh"
on workstation ssh-keyscan "$(address_of ops130)" >"$source/known_hosts"

slow=(--build-network host --wait 300)
sql() { on "$1" docker exec db psql --no-align --tuples-only --command "$2" app; } # HOST QUERY
primary() {
  for host in "${machines[@]}"; do
    if [[ $(sql "$host" 'SELECT pg_is_in_recovery()' 2>/dev/null) == f ]]; then
      echo "$host"
    fi
  done
}
is_in_sync() {
  [[ $(sql "$(primary)" \
    "SELECT count(*), count(*) FILTER (WHERE sync_state = 'sync') FROM pg_stat_replication") == '2|1' ]]
}
