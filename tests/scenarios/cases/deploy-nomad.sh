# examples/nomad on three servers and two clients: TLS and ACLs, an app behind the proxy, updates of the app, the
# servers and the clients under load, and the loss of the leader. The sections then maintain the servers.
# shellcheck source=tests/harness/rigs/nomad.sh
source "$harness/rigs/nomad.sh"
start_nomad_machines worker130 worker140

tasks() {
  for host in "${nomad_clients[@]}"; do
    on "$host" docker ps --quiet --no-trunc --filter name=web || abort "cannot list the tasks on $host"
  done
}
greets() { [[ $(greeting "$1") == "$2" ]]; }

# status_of PATH [CURL_OPTION…]: prints the HTTP status of a request from the workstation to the server $via.
status_of() {
  on workstation curl --silent --noproxy '*' --output /dev/null --write-out '%{http_code}' \
    --cacert /root/ca.pem \
    --connect-to "::$(address_of "${via:-ops100}"):4646" "${@:2}" "https://server.global.nomad/v1/$1" || true
}

change cluster.herd 'std.nomad.server {' 'std.nomad.server {
  ports { http { allow_from = ["cluster", "10.77.0.0/24"] } } # for status_of'
deploy
commit "First deployment"
for host in "${machines[@]}"; do wait_for 60 "the page on $host" greets "$host" "Hello from Nomad"; done
deploy
assert_matches '^No changes\.'
wait_for 300 "a healthy status" on workstation herdc status
expect 0 workstation herdc run report
expect 0 workstation herdc logs report
assert_output "report of "
log "the app and the job run"

stored_secret nomad-ca >"$home/ca.pem"
stored_secret nomad-reader-tls >"$home/reader.pem"
reader=(--cert /root/reader.pem)
assert_equal "the status without a certificate" 000 "$(status_of services)"
assert_equal "the status of the proxy's request" 200 "$(status_of services "${reader[@]}")"
assert_equal "the status of a deletion with the proxy's certificate" 403 \
  "$(status_of job/web "${reader[@]}" --request DELETE)"
assert_equal "the status of reading secrets with it" 403 "$(status_of var/nomad/jobs/web "${reader[@]}")"
assert_equal "the secrets of a client" "nomad-ca nomad-client-tls" \
  "$(on worker130 ls /var/lib/herd/agent/secrets | paste -s -d ' ')"
assert_equal "the secrets of a proxy" "nomad-ca nomad-reader-tls" \
  "$(on ops100 docker exec edge ls /run/secrets | paste -s -d ' ')"
[[ $(nomad_cli ops100 operator gossip keyring list) == *"$(stored_secret nomad-gossip-key)"* ]] ||
  fail "the gossip is not encrypted"

mkdir "$WORK/monitor"
start client nsenter --net="$switch" \
  "$harness/python/clients.py" browse "$requests" "$(address_of ops110)" www.example.com
load=$started
wait_for 30 "a response" grep -q Hello "$requests"

change cluster.herd 'Hello from' 'Greetings from'
deploy
wait_for 60 "the new version" greets ops110 "Greetings from Nomad"
two_tasks() { [[ $(tasks | wc -l) == 2 ]]; }
wait_for 60 "the old tasks to stop" two_tasks
log "the app is updated"

expect 7 workstation bash -c "echo 7 | herdc exec web -- sh -c 'exit \$(cat)'"
running=$(tasks)
expect 0 workstation herdc restart web
wait_for 60 "the old tasks to stop" two_tasks
! grep -Fxf <(echo "$running") <(tasks) || fail "a task was not restarted"
for busy in "${nomad_clients[@]}"; do [[ -z $(on "$busy" docker ps --quiet --filter name=web) ]] || break; done
expect 0 workstation herdc drain "$busy"
assert_empty "the tasks of a drained client" on "$busy" docker ps --quiet --filter name=web
two_tasks
expect 0 workstation herdc undrain "$busy"
assert_equal "the eligible clients" 2 \
  "$(nomad_api nodes | jq 'map(select(.SchedulingEligibility == "eligible")) | length')"
running=$(tasks)
log "the app is restarted, and a client is drained"

leader=$(nomad_leader)
mapfile -t followers < <(printf '%s\n' "${machines[@]}" | grep -vxF "$leader")
via=${followers[0]}
on "$leader" sh -c 'docker update --restart=no nomad && docker kill nomad' >/dev/null
has_new_leader() { [[ $(nomad_leader || echo "$leader") != "$leader" ]]; }
wait_for 120 "a new leader" has_new_leader
log "the leader $leader is killed"

# With one server down, the gate protects the other two.
servers=$(instances nomad)
change cluster.herd 'memory = 1GiB' 'memory = 1GiB, settings { "server.heartbeat_grace" = "30s" }'
refused "$leader is not a healthy voter" herdc deploy --yes --only nomad --limit "$via" --wait 10
assert_equal "the servers after a refused update" "$servers" "$(instances nomad)"

# This deployment also gives every server, client and proxy a new certificate.
expect 0 workstation generated/e2e/nomad/keys.sh --renew nomad
change cluster.herd 'attributes { disk = "ssd" }' 'attributes { disk = "ssd", tier = "web" }'
deploy
wait_for 60 "three voters" has_three_voters
for host in "${machines[@]}"; do
  assert_equal "the setting on $host" 30000000000 "$(via=$host nomad_api agent/self | jq .config.Server.HeartbeatGrace)"
done
node=$(nomad_api nodes | jq --raw-output '.[0].ID')
assert_equal "the new attribute" web "$(nomad_api "node/$node" | jq --raw-output .Meta.tier)"
log "the servers and the clients are updated"

change cluster.herd 'masters = nomad' 'masters = nomad, nomad { misspelt = true }'
refused misspelt herdc deploy --yes
assert_output "rolled back"
change cluster.herd ', nomad { misspelt = true }' ''
deploy
wait_for 300 "a healthy status" on workstation herdc status

# The clients keep a permission until its last app has been pruned.
allows_mounts() {
  on worker130 jq --exit-status .plugin.docker.config.volumes.enabled /var/lib/herd/agent/config/client.json
}
mount='mounts { "/reports" = reports }, '
echo 'volume reports { host_path = "/srv/reports" }' >>"$source/cluster.herd"
change cluster.herd 'schedule =' "${mount}schedule ="
deploy
expect 0 workstation herdc run report
change cluster.herd "$mount" ''
deploy
allows_mounts || fail "a client lost a permission without --prune"
deploy --prune
assert_matches '^Prune workers'
! allows_mounts || fail "a client kept a permission despite --prune"

# The clients pull from a registry with a login, and forget it once no job needs it.
private=127.0.0.1:5443
registry_config=$(private_registry "$private" "$base/registry/data" "$secret_marker")
for host in "${nomad_clients[@]}"; do
  start "private-$host" nsenter --target "${machine_pid[$host]}" --net docker-registry serve "$registry_config"
done
cp "$source/cluster.herd" "$WORK/public.herd"
echo "$secret_marker" >"$home/token"
change cluster.herd 'cluster e2e {' \
  "cluster e2e { trusted_publishers = [\"$private\"], login \"$private\" { username = \"ci\", password = token },"
cat >>"$source/cluster.herd" <<END
secret token { command = ["cat", "/root/token"] }
job private { on = nomad, image = "$private/library/debian@$(jq --raw-output 'first(.bases[])' "$base/herd.lock")", \
  args = ["true"], memory = 64MiB, cpus = 0.1 }
END
deploy
expect 0 workstation herdc run private
cp "$WORK/public.herd" "$source/cluster.herd"
deploy --prune
assert_equal "the secrets of a client" "nomad-ca nomad-client-tls" \
  "$(on worker130 ls /var/lib/herd/agent/secrets | paste -s -d ' ')"

on worker130 cp -r /var/lib/herd/tree/e2e/. /tmp/altered
on worker130 sed -i 's/^package_sha256=/&0/' /tmp/altered/slaves/workers/provision.sh
expect 1 worker130 /tmp/altered/slaves/workers/provision.sh
assert_output "does not match its checksum"

assert_equal "the tasks" "$running" "$(tasks)"

log "the client with the tasks is retired"
for busy in "${nomad_clients[@]}"; do [[ -z $(on "$busy" docker ps --quiet --filter name=web) ]] || break; done
change cluster.herd '  masters = nomad' "  masters = nomad, retired = [\"$busy\"]"
deploy
assert_empty "the containers of a retired client" on "$busy" docker ps --quiet
! on "$busy" sh -c 'systemctl is-active nomad || ls /var/lib/herd/agent' || fail "the client or its secrets are left"
two_tasks

via=ops100 # remains a server in all sections
sections rotation

kill "$load"
assert_no_failed_request
report "$(wc -l <"$requests") requests during updates of the app, the servers and the clients," \
  "and the loss of the leader; none failed"

sections replace-server
