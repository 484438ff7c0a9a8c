# Removes from the source a service and an app, then a host of the ensemble, and finally the ensemble itself.
# --prune must not remove a container that is still a member.
require curl jq

# launch STATUS OPTION…: runs marathon/launch.sh against a fake Marathon on the hosts' network.
launch() {
  log "launch.sh ${*:2}"
  code=0
  at_switch "$tree/marathon/launch.sh" --marathon "http://$network.1:8080" "${@:2}" >"$WORK/launch.log" 2>&1 || code=$?
  output=$(<"$WORK/launch.log")
  sed 's/^/          | /' "$WORK/launch.log"
  [[ $code == "$1" ]] || fail "launch.sh exited with status $code, expected $1"
}

# remove_block KIND NAME: removes a declaration from the source.
remove_block() { write_source "$(sed "/^$1 $2 /,/^}/d" "$source/cluster.herd")"; }

apps() {
  at_switch curl --silent "http://$network.1:8080/v2/apps" |
    jq -r '[.apps[] | select(.instances != 0).id] | sort | join(" ")'
}

app() {
  printf 'app %s {\n  image = std.debian.image\n  cpus = 0.1\n  memory = 32MiB\n  cmd = "sleep infinity"\n}\n' "$1"
}

begin_section
start marathon at_switch "$fakes/marathon.py" 8080 "$network.1"
edit 'service beacon {' "$(app shop)
$(app stall)
volume lamp { host_path = \"/disk/ssd/lamp\" }

service beacon {
  mounts { \"/lamp\" = lamp }"
converge core/ops-up.sh
launch 0
on ops110 tee /disk/ssd/lamp/oil <<<full >/dev/null

before=$(containers)
remove_block service beacon
remove_block app stall
everywhere core/ops-up.sh
assert_equal "the exit statuses" "0 0 0" "${codes[*]}"
run ops110 core/ops-up.sh --prune --dry-run
assert_output "container beacon is no longer declared for this host; --prune removes it"
launch 0
assert_output "remove: no longer declared"
assert_equal "the containers and apps without --prune" "$before /shop /stall" "$(containers) $(apps)"

expect 0 ops110 core/ops-up.sh --prune
assert_output "beacon: removed; data is kept in /disk/ssd/lamp"
assert_equal "the data of the service" full "$(on ops110 cat /disk/ssd/lamp/oil)"
assert_empty "the service's containers" on ops110 docker ps --all --quiet --filter label=org.herdc.service=beacon
launch 0 --prune
assert_equal "the apps" /shop "$(apps)"

edit '  on     = ops' '  on     = ["ops100", "ops110"]'
expect 3 ops120 core/ops-up.sh
assert_output "run core/zookeeper.sh --leave"
expect 3 ops120 core/ops-up.sh --prune
assert_output "ops120 is still a member of the ensemble"
member_serves ops120 >/dev/null || fail "the member on ops120 is gone"

remove_block service zookeeper
expect 3 ops100 core/ops-up.sh --prune
assert_output "ops100 is still a member of the ensemble"
assert_no_data_loss --min-members 1
