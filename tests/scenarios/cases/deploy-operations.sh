# The commands of docs/how-to/operations.md, while clients use the virtual IP address. The hosts are entered only to
# verify.
start_machines
start debian-mirror python3 "$harness/python/debian_mirror.py" "$switch" "$network.1"
vip=$network.50
change cluster.herd '  route "www' "  vip = \"$vip\""$'\n''  route "www'
cat >>"$source/cluster.herd" <<'END'
job report { image = web-image, on = "ops120", schedule = "manual", args = ["echo", "report"] }
END
use_cached_images
deploy --build-network host
commit v1

# shellcheck disable=SC2016 # the backticks are literal
mapfile -t unused < <(sed -n '/^```sh host$/,/^```$/{/^herdc /p}' "$root/docs/how-to/operations.md")
guide() { # COMMAND: runs a line of the guide, which must succeed
  grep -qxF -- "$1" "$root/docs/how-to/operations.md" || fail "the guide lacks: $1"
  echo "$1" >>"$WORK/used"
  log "$1"
  expect 0 workstation bash -c "$1"
}
holder() {
  for host in "${machines[@]}"; do on "$host" ip -o address show to "$vip" | grep -q . && echo "$host"; done || true
}
served_by() { # HOST: prints the number of requests that the proxies have sent to it
  for proxy in "${machines[@]}"; do
    on "$proxy" docker exec --interactive edge socat - UNIX-CONNECT:/run/haproxy/admin.sock <<<'show stat'
  done | awk -F , -v host="$1" '$2 == host { sum += $8 } END { print sum + 0 }'
}
receives_requests() { local before && before=$(served_by "$1") && sleep 3 && (($(served_by "$1") > before)); }

guide 'herdc exec web -- cat /etc/debian_version'
assert_matches '^1[0-9]\.[0-9]+$'
guide 'herdc exec web --host ops110 -- tar -C /srv -c . > web.tar'
tar -xOf "$source/web.tar" ./server.pl | cmp - "$source/web/server.pl"
rm "$source/web.tar"
guide 'herdc exec web --rm -- ls /run/secrets'
assert_output from-vault
expect 7 workstation bash -c "echo 7 | herdc exec web -- sh -c 'exit \$(cat)'"
expect 0 workstation script --quiet --return --command 'herdc exec web -- tty' /dev/null
assert_output /dev/pts/
guide 'herdc run report -- --since yesterday'
assert_output 'report --since yesterday'

guide 'herdc stop web'
assert_equal "the versions" "down down down" "$(versions)"
guide 'herdc start web'
assert_equal "the versions" "v1 v1 v1" "$(versions)"

start_load "$vip" www.test.example.com

before=$(instances web edge edge-address)
new_server ops130
change cluster.herd '100..120' '100..130'
guide 'herdc deploy --yes'
assert_equal "a container of the other hosts" "$before" "$(instances web edge edge-address)"
machines+=(ops130)
receives_requests ops130 || fail "the new host receives no requests"
on ops100 docker exec web getent hosts ops130 || fail "a running container does not know the new host"
all_members_serve
commit 'Add a host'
assert_no_failed_request

before=$(instances web)
expect 0 workstation herdc restart web --dry-run
assert_equal "a container after a dry run" "$before" "$(instances web)"
guide 'herdc restart web'
! grep -Fxf <(echo "$before") <(instances web) || fail "a container was not restarted"
guide 'herdc logs web --since 15m --timestamps'
assert_matches '^ops110 \| [0-9T:.-]+Z serving v1'
guide "herdc logs web --grep '(?i)error|timeout'"
guide 'herdc logs web --previous --tail 100'
assert_matches '^ops110 \| serving v1'
before=$(instances zookeeper | only_existing)
expect 0 workstation herdc restart zookeeper
! grep -Fxf <(echo "$before") <(instances zookeeper) || fail "a member was not restarted"
wait_for 30 "the ensemble" all_members_serve
assert_no_failed_request

log "draining the holder of the virtual IP address"
first=$(holder)
expect 0 workstation herdc drain "$first"
[[ $(holder) == ops??? && $(holder) != "$first" ]] || fail "the address is on $(holder)"
refused '--allow-downtime zookeeper' herdc drain "$(holder)"
expect 0 workstation herdc undrain "$first"
receives_requests "$first" || fail "the host receives no requests again"
assert_no_failed_request

guide 'herdc drain ops110'
! receives_requests ops110 || fail "a drained host receives requests"
change web/server.pl "'v1'" "'v2'"
deploy
commit v2
assert_equal "the versions" "v2 v2 v2 v2" "$(versions)"
! receives_requests ops110 || fail "a deployment has undrained the host"
guide 'herdc status'
assert_matches '^ops110 +\(host\) +drained'
guide 'herdc undrain ops110'
assert_no_failed_request

guide 'herdc reboot --dry-run'
old_init=${machine_pid[ops110]}
guide 'herdc reboot --limit ops110 --upgrade --yes' &
rebooting=$!
await_reboot ops110
wait "$rebooting"
[[ ${machine_pid[ops110]} != "$old_init" && $(on ops110 apt-mark showhold) == *docker.io* ]] ||
  fail "Docker is no longer held"
receives_requests ops110 || fail "the rebooted host receives no requests"
all_members_serve
assert_no_failed_request

log "a rollback from a broken working tree"
echo 'service {' >>"$source/cluster.herd"
expect 0 workstation herdc rollback --yes
assert_equal "the versions after the rollback" "v1 v1 v1 v1" "$(versions)"
assert_equal "the working tree" " M cluster.herd" "$(on workstation git status --short)"
on workstation git checkout --quiet cluster.herd
on workstation bash -c "$(grep -o 'herdc history --diff.*' <<<"$output")"
on workstation git checkout --quiet HEAD~ web
deploy
assert_output 'No changes.'
assert_no_failed_request

log "retiring a host"
on ops100 sh -c 'ls /disk/ssd/data/zookeeper' | grep -q . || fail "the member has no data"
change cluster.herd '  address = ' '  retired = ["ops100"]'$'\n''  address = '
deploy
machines=(ops110 ops120 ops130)
assert_empty "the retired host's containers" on ops100 docker ps --all --quiet
assert_equal "the retired host's units" "" "$(on ops100 sh -c 'ls /etc/systemd/system | grep herd-e2e' || true)"
! on ops100 iptables-save | grep -e 2181 -e 8080 || fail "the retired host has firewall rules"
! on ops100 grep -rlF "$secret_marker" /etc /var/lib/herd /run/herd || fail "the retired host has secrets"
on ops100 sh -c 'ls /disk/ssd/data/zookeeper' | grep -q . || fail "the data is gone"
all_members_serve
deploy
assert_output 'No changes.'
expect 0 workstation herdc status
stop_load

guide 'herdc history'
for command in 'exec web -- cat \.\.\.' 'run report' 'restart web' 'drain ops110' 'reboot --limit' \
  'rollback --yes \(to 20'; do
  assert_matches "@workstation +[0-9a-f]{12}(-dirty)? +succeeded +$command"
done
assert_equal "the commands of the guide that did not run" "" \
  "$(printf '%s\n' "${unused[@]}" | grep -vxFf "$WORK/used" || true)"
