#!/usr/bin/env bash
# Inside the machine of interrupted.sh: interrupted_machine.sh DIR
set -euo pipefail
WORK=$1
# shellcheck source=tests/integration/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

old=$WORK/old/generated/factual-mesosphere/core/zookeeper.sh
new=$WORK/new/generated/factual-mesosphere/core/zookeeper.sh

mkdir /tmp/bin
install -m 0755 "$fakes/docker_faults.sh" /tmp/bin/docker
# A stand-in for the program that says who may be replaced: HOW SERVICE HOST DEFINITION SECONDS MEMBERS, by its last words.
# What ZooKeeper would keep is /tmp/lock: the host that has it.
cat >/tmp/bin/gate <<'GATE'
#!/bin/bash
case $1:$(cat /tmp/lock 2>/dev/null) in
  take:other) echo 'zookeeper is being replaced on ops120' && exit 3 ;;
  take:*) echo "$3" >/tmp/lock ;;
  data:* | join:* | leave:* | *:other) ;;
  *) rm -f /tmp/lock ;;
esac
GATE
chmod +x /tmp/bin/gate

# What runs behind `&`, as this test does, ignores SIGINT, and so would the script.
heeding=(env --default-signal=INT)

# run KILL_AT SCRIPT [OPTION...]: kills it after so many calls (0: never); its exit code.
run() {
  echo 0 >/tmp/calls
  echo "$1" >/tmp/kill-at
  local code=0
  # The braces keep bash from telling about every killed run.
  { PATH=/tmp/bin:$PATH setsid --wait "${heeding[@]}" "${@:2}" >/tmp/out 2>&1; } 2>/dev/null || code=$?
  return "$code"
}

fresh_engine() {
  if [[ -n ${engine-} ]]; then stop "$engine"; fi
  rm -f /run/docker.sock
  local -a listen=(--listen)
  [[ ${1-} != deaf ]] || listen=()
  start engine "$fakes/docker_engine.py" --socket /run/docker.sock --log "$WORK/requests" "${listen[@]}"
  engine=$started
  until_true 10 "the recording engine" "$docker" version
}

containers() { "$docker" ps --all --format '{{.Names}} {{.State}}'; }

# one_container AT MEMORY…: a single one, running, back under its restart policy, with one of these sizes.
one_container() {
  local at=$1 found
  shift
  [[ $(containers) == "zookeeper running" ]] || fail "$at: there are now $(containers)"
  [[ ! -e /tmp/lock ]] || fail "$at: the roll lock was not given back"
  found=$("$docker" inspect --format '{{.HostConfig.Memory}} {{.HostConfig.RestartPolicy.Name}}' zookeeper)
  [[ " $* " == *" ${found% *} "* && ${found#* } == always ]] ||
    fail "$at: memory and restart policy are $found, expected $* always"
}

# CI has its time for all tests together: every third call there, each one elsewhere.
step=${CI:+3}
step=${step:-1}

old_memory=$((2 << 30))
new_memory=$((3 << 30))

echo KILL >/tmp/signal
killed=0
for after in old new; do
  memory=${after}_memory
  for ((at = 1; ; at += step)); do
    fresh_engine
    run 0 "$old" || fail "the first run: $(cat /tmp/out)"
    if run "$at" "$new"; then break; fi
    ((++killed))
    script=${!after}
    left=$(containers | tr '\n' ' ')
    run 0 "$script" || fail "killed after call $at (left: $left), then the $after script: exit code $?: $(cat /tmp/out)"
    one_container "killed after call $at (left: $left), then the $after script" "${!memory}"
  done
done

# Asked to stop, the script itself puts things right; only a run that was already through may keep the new container.
ended=0
for signal in TERM INT HUP; do
  echo "$signal" >/tmp/signal
  for ((at = 1; ; at += step)); do
    fresh_engine
    run 0 "$old" || fail "the first run: $(cat /tmp/out)"
    code=0
    run "$at" "$new" || code=$?
    (($(cat /tmp/calls) >= at)) || break
    ((++ended))
    case $code in
      0) one_container "SIG$signal after call $at, exit code 0" "$new_memory" ;;
      1) one_container "SIG$signal after call $at, exit code 1" "$old_memory" ;;
      *) fail "SIG$signal after call $at: exit code $code: $(cat /tmp/out)" ;;
    esac
    if grep -q 'DOES NOT RUN' /tmp/out; then fail "SIG$signal after call $at: it says that nothing runs: $(cat /tmp/out)"; fi
  done
done

# Ctrl-C ends `| tee log` as well: nobody reads what the script says, and it puts things right all the same.
echo INT >/tmp/signal
fresh_engine
run 0 "$old" || fail "the first run: $(cat /tmp/out)"
echo 0 >/tmp/calls && echo 5 >/tmp/kill-at
PATH=/tmp/bin:$PATH setsid --wait "${heeding[@]}" "$new" 2>&1 | read -r -t 30 _ || true
one_container "nobody reads what the script says" "$old_memory"

# A signal, and then docker starts nothing: it does not say that the earlier container runs.
for signal in TERM INT; do
  echo "$signal" >/tmp/signal
  fresh_engine
  run 0 "$old" || fail "the first run: $(cat /tmp/out)"
  touch /tmp/no-start
  run 5 "$new" && fail "SIG$signal, and nothing starts: exit code 0"
  rm /tmp/no-start
  grep -q 'DOES NOT RUN' /tmp/out || fail "SIG$signal, and nothing starts: $(cat /tmp/out)"
  run 0 "$old" || fail "after SIG$signal, and nothing started: $(cat /tmp/out)"
done

# beside: the new container runs, and the earlier one still stands aside, because the run was killed then.
beside() {
  echo KILL >/tmp/signal
  for at in 9 8 10 7 11; do
    fresh_engine
    rm -f /tmp/lock
    run 0 "$old" || fail "the first run: $(cat /tmp/out)"
    run "$at" "$new" || true
    [[ $(containers | sort) != $'zookeeper running\nzookeeper.prev exited' ]] || return 0
  done
  fail "no killed run left both containers"
}

# What nobody saw working may serve, and the others need it: the gate is asked before it is stopped.
beside
echo other >/tmp/lock
code=0
run 0 "$old" || code=$?
[[ $code == 3 && $(containers | sort) == $'zookeeper running\nzookeeper.prev exited' ]] ||
  fail "another definition after a killed run, refused by the gate: exit code $code: $(containers) $(cat /tmp/out)"
rm /tmp/lock
run 0 "$old" || fail "another definition after a killed run: $(cat /tmp/out)"
one_container "another definition after a killed run" "$old_memory"

# Docker fails once while the script waits for the new container: nobody has seen that one working.
fresh_engine
run 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/hiccup
code=0
run 0 "$new" || code=$?
((code == 1)) || fail "docker fails while the script waits: exit code $code: $(cat /tmp/out)"
"$docker" rm zookeeper.failed >/dev/null
one_container "docker fails while the script waits" "$old_memory"

# A container that does not get healthy. The others are missing, too: it stays, with the earlier one aside. They answer: it
# is at fault, and the earlier one is back.
fresh_engine
run 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/unhealthy
code=0
run 0 "$new" --wait 1 || code=$?
[[ $code == 3 && $(containers | sort) == $'zookeeper running\nzookeeper.prev exited' ]] ||
  fail "waiting for others: exit code $code: $(containers) $(cat /tmp/out)"
rm /tmp/unhealthy
run 0 "$new" || fail "the others are there: $(cat /tmp/out)"
one_container "the others are there" "$new_memory"

ip address add 10.0.0.100/32 dev lo
ip address add 10.0.0.120/32 dev lo
start others python3 -c 'import socket, time
servers = [socket.create_server((address, 2181)) for address in ("10.0.0.100", "10.0.0.120")]
time.sleep(600)'
others=$started
fresh_engine deaf
run 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/unhealthy
code=0
run 0 "$new" --wait 1 || code=$?
rm /tmp/unhealthy
((code == 1)) || fail "a new version that never listens: exit code $code: $(cat /tmp/out)"
"$docker" rm zookeeper.failed >/dev/null
one_container "a new version that never listens" "$old_memory"
stop "$others"

# Another image under the tag, here only: the others know the definition by the name of the image.
fresh_engine
run 0 "$old" || fail "the first run: $(cat /tmp/out)"
known=$(</var/lib/herd/roll/zookeeper)
sed "s/^gate_image=/recorded_id=sha256:$(printf '%064d' 7)\n&/" "$old" >"${old%.sh}-recorded.sh"
chmod +x "${old%.sh}-recorded.sh"
run 0 "${old%.sh}-recorded.sh" || fail "another image under the tag: $(cat /tmp/out)"
grep -q 'is on another image here' /tmp/out || fail "it does not speak of the tag: $(cat /tmp/out)"
[[ $(</var/lib/herd/roll/zookeeper) == "$known" ]] || fail "another image under the tag made another definition of it"

# The way back is the image that worked last, not one that never did.
fresh_engine
id_under() { "$docker" image inspect --format '{{.Id}}' "$1"; }
for version in 1 2 3; do
  sed "s/^image=.*/image=tool:$version/" "$old" >"${old%.sh}-$version.sh"
  chmod +x "${old%.sh}-$version.sh"
  [[ $version != 2 ]] || touch /tmp/no-new-start
  run 0 "${old%.sh}-$version.sh" || [[ $version == 2 ]] || fail "version $version: $(cat /tmp/out)"
done
[[ $(tr '\n' ' ' </var/lib/herd/state/zookeeper.images) == "$(id_under tool:3) $(id_under tool:1) " ]] ||
  fail "the images of the way back are $(cat /var/lib/herd/state/zookeeper.images)"

# Somebody else has the roll lock: nothing is touched, and nothing is left over. What does not run is started unasked.
fresh_engine
run 0 "$old" || fail "the first run: $(cat /tmp/out)"
before=$("$docker" ps --no-trunc --quiet)
echo other >/tmp/lock
code=0
run 0 "$new" || code=$?
((code == 3)) || fail "refused by the gate: exit code $code: $(cat /tmp/out)"
grep -q 'zookeeper is being replaced on ops120' /tmp/out || fail "it does not say who has the lock: $(cat /tmp/out)"
[[ $(containers) == "zookeeper running" && $("$docker" ps --no-trunc --quiet) == "$before" ]] ||
  fail "refused by the gate, but there are now $(containers)"
"$docker" stop zookeeper >/dev/null
run 0 "$old" || fail "a stopped member was not started: $(cat /tmp/out)"
code=0
run 0 "$new" --ungated || code=$?
((code == 0)) || fail "--ungated: exit code $code: $(cat /tmp/out)"
rm /tmp/lock
one_container "--ungated" "$new_memory"

# Somebody else's container of our name: refused; with --adopt it is kept as .pre-herd, wherever the run is killed.
echo KILL >/tmp/signal
for ((at = 1; ; at += step)); do
  fresh_engine
  "$docker" run --detach --name zookeeper --restart always by-hand >/dev/null
  code=0
  run 0 "$new" || code=$?
  ((code == 2)) || fail "somebody else's container: exit code $code: $(cat /tmp/out)"
  run "$at" "$new" --adopt && break
  ((++killed))
  left=$(containers | tr '\n' ' ')
  run 0 "$new" --adopt || fail "adopting, killed after call $at (left: $left): $(cat /tmp/out)"
  [[ $(containers | sort) == $'zookeeper running\nzookeeper.pre-herd exited' ]] ||
    fail "adopting, killed after call $at (left: $left): there are now $(containers)"
done

# A cut-off adoption, and then ours does not start, or nobody says --adopt any more: theirs runs as it did.
theirs_runs() { # AT
  local found
  found=$("$docker" inspect --format '{{.Config.Image}} {{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' zookeeper)
  [[ $found == "by-hand running always" ]] || fail "$1: zookeeper is now $found: $(cat /tmp/out)"
}

for ((at = 1; ; at += step)); do
  for options in --adopt ''; do
    fresh_engine
    "$docker" run --detach --name zookeeper --restart always by-hand >/dev/null
    run "$at" "$new" --adopt && break 2
    ((++killed))
    touch /tmp/no-new-start
    code=0
    run 0 "$new" ${options:+"$options"} || code=$?
    rm -f /tmp/no-new-start
    # Killed at the very end, ours runs already.
    ((code == 0)) || theirs_runs "adopting, killed after call $at, then $new $options"
  done
done
((at > 6)) || fail "adopting took only $at calls"

# A new container that does not start: the old one is back, the new one is kept, and the lock is free again.
fresh_engine
run 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/no-new-start
code=0
run 0 "$new" || code=$?
rm -f /tmp/no-new-start
((code == 1)) || fail "a new container that does not start: exit code $code: $(cat /tmp/out)"
[[ $(containers | sort) == $'zookeeper running\nzookeeper.failed created' && ! -e /tmp/lock ]] ||
  fail "a new container that does not start: there are now $(containers)"
run 0 "$new" || fail "after a failure: $(cat /tmp/out)"
one_container "after a failure" "$new_memory"

# When docker starts neither the new container nor the old one, that is what is said, and the next run mends it.
fresh_engine
run 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/no-start
code=0
run 0 "$new" || code=$?
((code == 1)) || fail "a docker that starts nothing: exit code $code: $(cat /tmp/out)"
grep -q 'zookeeper DOES NOT RUN on ops110' /tmp/out || fail "it does not say that nothing runs: $(cat /tmp/out)"
if grep -q 'runs again' /tmp/out; then fail "it says that something runs: $(cat /tmp/out)"; fi
rm /tmp/no-start
code=0
"$new" --status >/tmp/out 2>&1 || code=$?
((code == 1)) || fail "--status of what does not run: exit code $code: $(cat /tmp/out)"
grep -q 'exited, exit code [0-9]*, started ' /tmp/out || fail "--status does not say how it ended: $(cat /tmp/out)"
run 0 "$old" || fail "after a docker that started nothing: $(cat /tmp/out)"
"$docker" rm zookeeper.failed >/dev/null || fail "the new container was not kept"
one_container "after a docker that started nothing" "$old_memory"

# A port that docker holds for nobody: it is restarted. One that a container has: it is not, and nobody says that ours runs.
cat >/tmp/bin/service <<'SERVICE'
#!/bin/bash
echo "$*" >>/tmp/service && rm -f /tmp/port-held
find /proc/self/fd -lname '/run/herd/*' >>/tmp/service # a dockerd without systemd would keep the lock
SERVICE
chmod +x /tmp/bin/service
fresh_engine
touch /tmp/port-held
run 0 "$old" || fail "a port held for nobody: $(cat /tmp/out)"
[[ $(</tmp/service) == "docker restart" ]] || fail "docker was restarted so: $(</tmp/service)"
rm /tmp/service
fresh_engine
"$docker" run --detach --name other --publish 10.0.0.110:2181:2181 by-hand >/dev/null
code=0
run 0 "$old" || code=$?
if ((code != 1)) || ! grep -q 'docker did not start container zookeeper' /tmp/out; then
  fail "a port of another container: exit code $code: $(cat /tmp/out)"
fi
[[ ! -e /tmp/service ]] || fail "docker was restarted for a port that a container has"

stop "$engine"

# A docker that takes connections and never answers.
rm -f /run/docker.sock
start hanging python3 -c 'import os, socket, time
server = socket.socket(socket.AF_UNIX)
server.bind("/run/hanging.sock")
server.listen()
os.rename("/run/hanging.sock", "/run/docker.sock")
time.sleep(600)'
hanging=$started
until_true 10 "a docker that hangs" test -S /run/docker.sock
printf '#!/bin/bash\nexec /usr/bin/timeout 1 docker version --format x\n' >/tmp/bin/timeout
chmod +x /tmp/bin/timeout
code=0
run 0 "$old" --status || code=$?
[[ $code == 2 && $(</tmp/out) == *'docker does not answer: it hangs'* ]] || fail "a docker that hangs: exit code $code: $(cat /tmp/out)"
stop "$hanging"
((killed >= 8)) || fail "only $killed runs were killed: the wrapper did not see the calls"
say "$killed runs killed and run again, $ended ended by a signal"
