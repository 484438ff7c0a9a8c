#!/usr/bin/env bash
# Inside the machine of engine.sh: a real dockerd, and the generated script that brings up a real ZooKeeper.
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
WORK=$1
# shellcheck source=tests/integration/lib.sh
source "$here/lib.sh"
trap 'exit 143' TERM

address=10.77.0.7
script=$WORK/tree/core/zookeeper.sh
data=/disk/ssd/data/zookeeper

client() { "$here/zookeeper_client.py" "$address" 2181 "$@"; }

# container: what has to stay the same when nothing is to be done.
container() { "$docker" inspect --format '{{.Id}} {{.State.StartedAt}} {{.RestartCount}}' zookeeper; }

# run WHAT OPTION…: the generated script has to succeed.
run() {
  local what=$1
  shift
  "$script" "$@" >"$WORK/script.log" 2>&1 || {
    cat "$WORK/script.log"
    "$docker" inspect --format '{{json .State}}' zookeeper || true
    fail "$what: the script did not succeed"
  }
  sed 's/^/          | /' "$WORK/script.log"
}

start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
until_true 60 "dockerd on the machine" "$docker" version

say "first run: a ZooKeeper that answers, stores and gives back"
run "first run"
client srvr >"$WORK/srvr.out" || fail "ZooKeeper does not answer: $(cat "$WORK/srvr.out")"
grep -q '^Mode: leader' "$WORK/srvr.out" || fail "a single server has to be an ensemble of one: $(cat "$WORK/srvr.out")"
client create /kept "written before the container went away"
[[ $(client get /kept) == "written before the container went away" ]] || fail "ZooKeeper did not give back what it got"
[[ $(cat "$data/myid") == 1 ]] || fail "the data volume has no myid of 1"

say "what really holds in the container"
[[ $("$docker" inspect --format '{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}} {{.HostConfig.NanoCpus}}' zookeeper) == \
"536870912 536870912 1000000000" ]] || fail "the limits are not the written ones"
pid=$("$docker" inspect --format '{{.State.Pid}}' zookeeper)
grep -q '^NoNewPrivs:[[:space:]]*1' "/proc/$pid/status" || fail "the process may gain privileges"
grep -qx -- '-Xmx256m' <<<"$(tr '\0' '\n' <"/proc/$pid/cmdline")" || fail "the heap is not what ZK_HEAP_MIB says"

say "who may be replaced next, as Mesos masters ask it: growing from one to two, and back"
# gate EXIT_CODE WORDS QUESTION HOST DEFINITION MEMBERS: what zookeeper-roll answers, and a word of why.
gate() {
  local code=0 said
  said=$("$docker" exec zookeeper zookeeper-roll --quorum zk7:2181 "$3" "$service" "$4" "$5" 0 "$6") || code=$?
  [[ $code == "$1" && $said == *"$2"* ]] || fail "$3 $4 $5: exit code $code: $said"
}
service=masters
one=m1@127.0.0.1:2181
two=$one,m2@127.0.0.1:2181
gate 0 '' join m1 old "$one"
gate 0 '' works m1 old "$one"
gate 3 'm1 must have the new quorum' join m2 new "$two"
gate 0 '' take m1 new "$two"
gate 3 'being replaced on m1' take m2 new "$two"
gate 0 '' take m1 new "$two" # a killed run goes on
gate 0 '' works m1 new "$two"
gate 0 '' join m2 new "$two"
gate 0 '' works m2 new "$two"
gate 3 'm2 does not belong to masters any more' take m1 old "$one"
# m2 is gone for good, and m3 takes its place: nobody can say `leave` there.
three=$one,m3@127.0.0.1:2181
gate 3 'm2 does not belong to masters any more' join m3 new "$three"
gate 0 'forgot m2' break m1 - "$three"
gate 0 '' take m1 new "$three"
gate 0 '' works m1 new "$three"
gate 0 '' join m3 new "$three"
gate 0 '' works m3 new "$three"
gate 0 '' leave m3 - "$one"
gate 0 '' take m1 old "$one"
gate 0 '' failed m1 old "$one"
gate 3 'failed on m1' take m2 old "$two"
gate 3 'm1 does not answer' take m2 new m1@127.0.0.1:1,m2@127.0.0.1:2181

say "m4 in the place of m3: two are a majority before and after, so m4 comes before m1 and m2 are replaced"
service=moving
before=m1@127.0.0.1:2181,m2@127.0.0.1:2181,m3@127.0.0.1:2181
after=${before/m3/m4}
m4_is_down=${after%:*}:1
for member in m1 m2 m3; do gate 0 '' works "$member" old "$before"; done
gate 3 'm3 does not belong to moving any more' join m4 new "$m4_is_down"
gate 3 'm3 does not belong to moving any more' take m1 new "$m4_is_down"
gate 0 '' leave m3 - "$m4_is_down"
gate 3 'run me on m4 first' take m1 new "$m4_is_down"
gate 0 '' join m4 new "$m4_is_down"
gate 0 '' works m4 new "$after"
gate 3 'm4 does not answer' take m1 new "$m4_is_down"
for member in m1 m2; do
  gate 0 '' take "$member" new "$after"
  gate 0 '' works "$member" new "$after"
done

say "five in the place of three: all three have the new quorum before another one comes, also after a failure"
five=$after,m5@127.0.0.1:1,m6@127.0.0.1:1
gate 3 'm1 m2 m4 must have the new quorum' join m5 five "$five"
gate 0 '' take m1 five "$five"
gate 0 '' failed m1 five "$five"
gate 3 'm1 m2 m4 must have the new quorum' join m5 five "$five"
for member in m1 m2 m4; do
  gate 0 '' take "$member" mended "$five"
  gate 0 '' works "$member" mended "$five"
done
gate 3 'run me on m5 m6 first' take m1 another "$five"
gate 0 '' join m5 another "$five"

say "a member whose neighbours never ran is no majority, which nobody can take from it"
service=alone
alone=m1@127.0.0.1:2181,m2@127.0.0.1:1,m3@127.0.0.1:1
gate 0 '' works m1 old "$alone"
gate 0 '' take m1 new "$alone"
gate 0 '' works m1 new "$alone"

say "records of older scripts do not tell the quorum: those members are replaced before another one comes"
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

say "second run: nothing changes"
before=$(container)
since=$(date +%s)
sleep 1
run "second run"
[[ $(container) == "$before" ]] || fail "the second run touched the container: $before, now $(container)"
# Health checks run all the time; any other event would be this script's doing.
events=$("$docker" events --since "$since" --until "$(date +%s)" --filter type=container --format '{{.Action}}' |
  grep -v '^exec_\|^health_status' || true)
[[ -z $events ]] || fail "the second run made the engine do something: $events"

say "after earlier scripts: the host tells the others anew what it runs, and its container stays"
echo "definition of earlier scripts" >/var/lib/herd/roll/zookeeper
run "run after earlier scripts"
[[ $(client get /herd/zookeeper@zk7) == "$(</var/lib/herd/roll/zookeeper) quorum 1" ]] || fail "the others were not told what runs here"
[[ $(container) == "$before" ]] || fail "the run after earlier scripts touched the container: $before, now $(container)"

say "the container is removed, and made again from its data volume"
"$docker" rm --force zookeeper >/dev/null
[[ -n $(find "$data" -name 'snapshot.*' -o -name myid) ]] || fail "the data went away with the container"
run "run after the removal"
[[ $(client get /kept) == "written before the container went away" ]] || fail "the data is not served again"

say "dockerd restarts, as after a reboot: ZooKeeper comes back by itself"
stop "$dockerd"
start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
until_true 60 "dockerd after its restart" "$docker" version
until_true 60 "ZooKeeper after the restart of dockerd" "$here/zookeeper_client.py" "$address" 2181 get /kept
run "run after the restart"

"$docker" stop --time 10 zookeeper >/dev/null
