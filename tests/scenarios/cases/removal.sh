# Gone from the source: a service and an app, then a host of the ensemble, another one, and at last the ensemble itself.
guard "a member that the ensemble counts on stays" core/lib.sh '/^may_leave() {/,/^}/s/^  reason=.*/  return 0/'
need curl jq

# launch CODE OPTION…: marathon/launch.sh, from somewhere in the machines' network. Marathon is a stand-in.
launch() {
  say "launch.sh ${*:2}"
  code=0
  at_switch "$tree/marathon/launch.sh" --marathon "http://$network.1:8080" "${@:2}" >"$WORK/launch.log" 2>&1 || code=$?
  said=$(<"$WORK/launch.log")
  sed 's/^/          | /' "$WORK/launch.log"
  [[ $code == "$1" ]] || fail "launch.sh ended with $code, expected was $1"
}

# remove_block KIND NAME: from the source.
remove_block() { write_source "$(sed "/^$1 $2 /,/^}/d" "$source/cluster.herd")"; }

apps() { at_switch curl --silent "http://$network.1:8080/v2/apps" | jq -r '[.apps[].id] | sort | join(" ")'; }

app() { printf 'app %s {\n  image = std.debian.image\n  cpus = 0.1\n  memory = 32MiB\n  cmd = "sleep infinity"\n}\n' "$1"; }

start marathon at_switch "$fakes/marathon.py" 8080 "$network.1"
edit 'service beacon {' "$(app shop)
$(app stall)
volume lamp { host_path = \"/disk/ssd/lamp\" }

service beacon {
  mounts { \"/lamp\" = lamp }"
cluster_runs
launch 0
on ops110 tee /disk/ssd/lamp/oil <<<full >/dev/null

before=$(containers)
remove_block service beacon
remove_block app stall
everywhere core/ops-up.sh
same "the exit codes" "0 0 0" "${codes[*]}"
run ops110 core/ops-up.sh --prune --plan
has "nothing here declares container beacon any more; --prune removes it"
launch 0
has "nothing declares it any more"
same "what nobody asked to remove" "$before /shop /stall" "$(containers) $(apps)"

expect 0 ops110 core/ops-up.sh --prune
has "beacon: removed; its data stays in /disk/ssd/lamp"
same "the data of the service" full "$(on ops110 cat /disk/ssd/lamp/oil)"
same "the service's containers" "" "$(on ops110 docker ps --all --quiet --filter label=org.herdc.service=beacon)"
launch 0 --prune
same "the apps" /shop "$(apps)"

# leaves HOST OTHER: OTHER tells the ensemble first, then the container is removed.
leaves() {
  expect 3 "$1" core/ops-up.sh
  has "run core/zookeeper.sh --leave"
  expect 3 "$1" core/ops-up.sh --prune
  has "$1 still belongs to the ensemble"
  member_serves "$1" >/dev/null || fail "the member on $1 is gone"
  expect 0 "$2" core/zookeeper-members.sh
  expect 0 "$1" core/ops-up.sh --prune
  has "its data stays in /disk/ssd/data/zookeeper"
}

edit '  on     = ops' '  on     = ["ops100", "ops110"]'
leaves ops120 ops100
edit '["ops100", "ops110"]' '["ops100"]'
leaves ops110 ops100
remove_block service zookeeper
expect 3 ops100 core/ops-up.sh --prune
has "ops100 still belongs to the ensemble"
machines=(ops100)
nothing_lost 1
