# The repair of a damaged log of Valkey, with the commands of docs/how-to/databases.md, and the loss of that log.
[[ ${HERDC_DEBIAN-} != bookworm ]] || skip "Debian 12 has no Valkey"
use_library <<END
cluster e2e { debian_tag = "${base_tags[1]}" }
machines ops { hosts = "ops100", address = "$network.100" }
secret password { command = ["echo", "hunter2"] }
volume data { host_path = "/srv/cache" }
service cache from std.valkey.server {
  on = ops, memory = 128MiB, cpus = 1, password = password, mounts { "/data" = data }
}
END
start_light_hosts ops100
deploy
valkey() { on ops100 docker exec cache valkey-cli "$@"; }
for key in before damaged after; do valkey set "$key" 1 >/dev/null; done

on ops100 docker stop cache
on ops100 sh -c 'sed -i "s/^damaged/garbage garbage/" /srv/cache/appendonlydir/*.incr.aof'
refused "Bad file format reading the append only file" herdc deploy --yes

on ops100 docker stop cache
expect 0 workstation herdc exec --rm cache -- cp -a /data/appendonlydir /data/appendonlydir.damaged
expect 0 workstation herdc exec --rm cache -- valkey-check-aof --fix /data/appendonlydir/appendonly.aof.manifest <<<y
deploy
assert_equal "the keys" before "$(valkey keys '*')"

log "the log is deleted while the server runs"
expect 0 workstation herdc status
on ops100 rm -r /srv/cache/appendonlydir
refused "writes to a deleted log" herdc status
valkey bgrewriteaof
wait_for 60 "the new log" on workstation herdc status
on ops100 docker restart cache
wait_for 60 "the server" valkey -e ping
assert_equal "the keys" before "$(valkey keys '*')"

log "Docker does not start the server without it"
on ops100 sh -c 'docker stop cache && rm -r /srv/cache/* && docker start cache'
wait_for 60 "the refusal" on ops100 sh -c 'docker logs cache 2>&1 | grep "the data in /data is gone"'
assert_empty "the files" on ops100 find /srv/cache -mindepth 1
