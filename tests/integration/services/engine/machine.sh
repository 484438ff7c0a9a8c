#!/usr/bin/env bash
# Runs on the virtual host of engine.sh: a real dockerd, and a real ZooKeeper started by the generated script.
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM

address=10.77.0.7
script=$WORK/tree/core/zookeeper.sh
data=/disk/ssd/data/zookeeper

client() { "$harness/python/zookeeper_client.py" "$address" 2181 "$@"; }

# Prints a fingerprint that changes when the container is replaced or restarted.
container() { "$docker" inspect --format '{{.Id}} {{.State.StartedAt}} {{.RestartCount}}' zookeeper; }

# run_service LABEL OPTION…: runs the generated script, which must succeed.
run_service() {
  run "$script" "${@:2}"
  show_output
  if ((code != 0)); then
    "$docker" inspect --format '{{json .State}}' zookeeper || true
    fail "$1: the script failed"
  fi
}

start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
wait_for 60 "dockerd on the machine" "$docker" version

log "first run: ZooKeeper stores and returns data"
run_service "first run"
client srvr >"$WORK/srvr.out" || fail "ZooKeeper does not respond: $(cat "$WORK/srvr.out")"
grep -q '^Mode: leader' "$WORK/srvr.out" || fail "a single server must lead an ensemble of one: $(cat "$WORK/srvr.out")"
client create /kept "written before the container went away"
[[ $(client get /kept) == "written before the container went away" ]] ||
  fail "ZooKeeper did not return the stored value"
[[ $(cat "$data/myid") == 1 ]] || fail "the data volume has no myid of 1"

log "the settings take effect in the container"
[[ $("$docker" inspect --format '{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}} {{.HostConfig.NanoCpus}}' \
  zookeeper) == "536870912 536870912 1000000000" ]] || fail "the limits differ from the declared ones"
pid=$("$docker" inspect --format '{{.State.Pid}}' zookeeper)
grep -q '^NoNewPrivs:[[:space:]]*1' "/proc/$pid/status" || fail "the process may gain privileges"
grep -qx -- '-Xmx256m' <<<"$(tr '\0' '\n' <"/proc/$pid/cmdline")" || fail "the heap size differs from ZK_HEAP_MIB"

log "the gate in --quorum mode: growing from one member to two, and back"
# gate STATUS TEXT OPERATION HOST DEFINITION MEMBERS: zookeeper-roll must exit with STATUS and print TEXT.
gate() {
  local code=0 said
  said=$("$docker" exec --env HERD_IS_LEADER --env HERD_IS_BROKEN zookeeper zookeeper-roll --quorum zk7:2181 \
    "$3" "$service" "$4" "$5" 0 "$6") || code=$?
  [[ $code == "$1" && $said == *"$2"* ]] || fail "$3 $4 $5: exit status $code: $said"
}
service=masters
one=m1@127.0.0.1:2181
two=$one,m2@127.0.0.1:2181
gate 0 '' join m1 old "$one"
gate 0 '' works m1 old "$one"
gate 3 'm1 must have the new quorum' join m2 new "$two"
gate 0 '' take m1 new "$two"
gate 3 'being replaced on m1' take m2 new "$two"
gate 0 '' take m1 new "$two" # an interrupted run can resume
gate 0 '' works m1 new "$two"
gate 0 '' join m2 new "$two"
gate 0 '' works m2 new "$two"
HERD_IS_LEADER=true gate 3 'm1 is the leader and is updated last, after m2' take m1 newer "$two"
HERD_IS_LEADER=true gate 0 '' take m1 new "$two"
gate 0 '' works m1 new "$two"
gate 3 'm2 was removed from masters' take m1 old "$one"
# m2 is permanently lost and replaced by m3, so `leave` cannot run on m2.
three=$one,m3@127.0.0.1:2181
gate 3 'm2 was removed from masters' join m3 new "$three"
gate 0 'forgot m2' break m1 - "$three"
gate 0 '' take m1 new "$three"
gate 0 '' works m1 new "$three"
gate 0 '' join m3 new "$three"
gate 0 '' works m3 new "$three"
gate 0 '' leave m3 - "$one"
gate 0 '' take m1 old "$one"
gate 0 '' failed m1 old "$one"
gate 3 'failed on m1' take m2 old "$two"
gate 3 'm1 is unreachable' take m2 new m1@127.0.0.1:1,m2@127.0.0.1:2181

log "a broken member does not wait for the health of the others, but for everything else"
all_down=m1@127.0.0.1:1,m2@127.0.0.1:1
HERD_IS_BROKEN=true gate 3 'failed on m1' take m2 old "$all_down"
HERD_IS_BROKEN=true gate 3 'm1 was removed from masters' take m2 new m2@127.0.0.1:1
HERD_IS_BROKEN=true gate 0 '' take m2 new "$all_down"
HERD_IS_BROKEN=true gate 3 'being replaced on m2' take m1 new "$all_down"
gate 0 '' works m2 new "$all_down"
HERD_IS_BROKEN=true gate 0 '' take m1 new "$all_down"
gate 0 '' works m1 new "$all_down"
take_without_quorum() {
  "$docker" exec --env HERD_IS_BROKEN zookeeper zookeeper-roll "$1" zk7:1 take masters m1 new 0 "$all_down"
}
expect 3 take_without_quorum --member
HERD_IS_BROKEN=true expect 0 take_without_quorum --member
HERD_IS_BROKEN=true expect 3 take_without_quorum --quorum

log "m4 replaces m3: the quorum size stays two, so m4 joins before m1 and m2 are updated"
service=moving
before=m1@127.0.0.1:2181,m2@127.0.0.1:2181,m3@127.0.0.1:2181
after=${before/m3/m4}
m4_is_down=${after%:*}:1
for member in m1 m2 m3; do gate 0 '' works "$member" old "$before"; done
gate 3 'm3 was removed from moving' join m4 new "$m4_is_down"
gate 3 'm3 was removed from moving' take m1 new "$m4_is_down"
gate 0 '' leave m3 - "$m4_is_down"
gate 3 'run this script on m4 first' take m1 new "$m4_is_down"
gate 0 '' join m4 new "$m4_is_down"
gate 0 '' works m4 new "$after"
gate 3 'm4 is unreachable' take m1 new "$m4_is_down"
for member in m1 m2; do
  gate 0 '' take "$member" new "$after"
  gate 0 '' works "$member" new "$after"
done

log "growing from three to five: all three need the new quorum size before another joins, even after a failure"
five=$after,m5@127.0.0.1:1,m6@127.0.0.1:1
gate 3 'm1 m2 m4 must have the new quorum' join m5 five "$five"
gate 0 '' take m1 five "$five"
gate 0 '' failed m1 five "$five"
gate 3 'm1 m2 m4 must have the new quorum' join m5 five "$five"
for member in m1 m2 m4; do
  gate 0 '' take "$member" mended "$five"
  gate 0 '' works "$member" mended "$five"
done
gate 3 'run this script on m5 m6 first' take m1 another "$five"
gate 0 '' join m5 another "$five"

log "a member whose peers never ran has no quorum to lose"
service=alone
alone=m1@127.0.0.1:2181,m2@127.0.0.1:1,m3@127.0.0.1:1
gate 0 '' works m1 old "$alone"
gate 0 '' take m1 new "$alone"
gate 0 '' works m1 new "$alone"

log "records from older scripts lack the quorum size, so those members are updated before another joins"
service=older
for member in m1 m2; do client create "/herd/older@$member" old; done
gate 3 'm1 m2 must have the new quorum' join m4 new "$m4_is_down"
gate 0 '' join m4 old "$m4_is_down"
for member in m1 m2; do
  gate 3 'must have the new quorum' join m4 new "$m4_is_down"
  gate 0 '' take "$member" new "$m4_is_down"
  gate 0 '' works "$member" new "$m4_is_down"
done
gate 0 '' join m4 new "$m4_is_down"

log "second run: nothing changes"
before=$(container)
since=$(date +%s)
sleep 1
run_service "second run"
[[ $(container) == "$before" ]] || fail "the second run changed the container: $before, now $(container)"
# Health checks run continuously. Any other event must come from the script.
events=$("$docker" events --since "$since" --until "$(date +%s)" --filter type=container --format '{{.Action}}' |
  grep -v '^exec_\|^health_status' || true)
[[ -z $events ]] || fail "the second run caused events: $events"

log "after an upgrade from older scripts, the host reports its definition again and keeps its container"
echo "definition of earlier scripts" >/var/lib/herd/roll/zookeeper
run_service "run after earlier scripts"
[[ $(client get /herd/zookeeper@zk7) == "$(</var/lib/herd/roll/zookeeper) quorum 1" ]] ||
  fail "the definition was not recorded in ZooKeeper"
[[ $(container) == "$before" ]] || fail "the run after older scripts changed the container: $before, now $(container)"

log "the container is removed and recreated on its data volume"
"$docker" rm --force zookeeper >/dev/null
[[ -n $(find "$data" -name 'snapshot.*' -o -name myid) ]] || fail "the data was lost with the container"
run_service "run after the removal"
[[ $(client get /kept) == "written before the container went away" ]] || fail "the data is not served again"

log "dockerd restarts, as after a reboot, and ZooKeeper restarts automatically"
stop "$dockerd"
start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
wait_for 60 "dockerd after its restart" "$docker" version
wait_for 60 "ZooKeeper after the restart of dockerd" "$harness/python/zookeeper_client.py" "$address" 2181 get /kept
run_service "run after the restart"

"$docker" stop --time 10 zookeeper >/dev/null
