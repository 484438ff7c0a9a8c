#!/usr/bin/env bash
# Runs on the virtual host of interrupted.sh. Usage: machine.sh DIR
set -euo pipefail
WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"

old=$WORK/old/generated/factual-mesosphere/core/zookeeper.sh
new=$WORK/new/generated/factual-mesosphere/core/zookeeper.sh

mkdir /tmp/bin
install -m 0755 "$fakes/docker_faults.sh" /tmp/bin/docker
# A fake gate. Its arguments are OPERATION SERVICE HOST DEFINITION SECONDS MEMBERS, and /tmp/lock names the lock holder.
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

# Background jobs such as this test ignore SIGINT, and the script would inherit that.
with_sigint=(env --default-signal=INT)

# run_until KILL_AT SCRIPT [OPTION...]: kills the script after KILL_AT calls (0: never), and returns its exit status.
run_until() {
  echo 0 >/tmp/calls
  echo "$1" >/tmp/kill-at
  local code=0
  # The braces suppress bash's "Killed" message.
  { PATH=/tmp/bin:$PATH setsid --wait "${with_sigint[@]}" "${@:2}" >/tmp/out 2>&1; } 2>/dev/null || code=$?
  return "$code"
}

fresh_engine() {
  if [[ -n ${engine-} ]]; then stop "$engine"; fi
  rm -f /run/docker.sock
  local -a listen=(--listen)
  if [[ ${1-} == deaf ]]; then
    listen=()
  fi
  start engine "$fakes/docker_engine.py" --socket /run/docker.sock --log "$WORK/requests" "${listen[@]}"
  engine=$started
  wait_for 10 "the recording engine" "$docker" version
}

containers() { "$docker" ps --all --format '{{.Names}} {{.State}}'; }

# one_container LABEL MEMORY…: asserts that one container is running, with its restart policy and one of these limits.
one_container() {
  local at=$1 found
  shift
  [[ $(containers) == "zookeeper running" ]] || fail "$at: the containers are $(containers)"
  [[ ! -e /tmp/lock ]] || fail "$at: the rolling-update lock was not released"
  found=$("$docker" inspect --format '{{.HostConfig.Memory}} {{.HostConfig.RestartPolicy.Name}}' zookeeper)
  [[ " $* " == *" ${found% *} "* && ${found#* } == always ]] ||
    fail "$at: memory and restart policy are $found, expected $* always"
}

# To save time, CI tests only every third call.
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
    run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
    if run_until "$at" "$new"; then break; fi
    ((++killed))
    script=${!after}
    left=$(containers | tr '\n' ' ')
    run_until 0 "$script" ||
      fail "killed after call $at (left: $left), then the $after script: exit status $?: $(cat /tmp/out)"
    one_container "killed after call $at (left: $left), then the $after script" "${!memory}"
  done
done

# On a catchable signal the script rolls back, unless the replacement has already finished.
ended=0
for signal in TERM INT HUP; do
  echo "$signal" >/tmp/signal
  for ((at = 1; ; at += step)); do
    fresh_engine
    run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
    code=0
    run_until "$at" "$new" || code=$?
    (($(cat /tmp/calls) >= at)) || break
    ((++ended))
    case $code in
      0) one_container "SIG$signal after call $at, exit status 0" "$new_memory" ;;
      1) one_container "SIG$signal after call $at, exit status 1" "$old_memory" ;;
      *) fail "SIG$signal after call $at: exit status $code: $(cat /tmp/out)" ;;
    esac
    if grep -q 'IS NOT RUNNING' /tmp/out; then
      fail "SIG$signal after call $at: the script reports that nothing is running: $(cat /tmp/out)"
    fi
  done
done

# Ctrl-C also ends `| tee log`. The script must roll back even though its output pipe is closed.
echo INT >/tmp/signal
fresh_engine
run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
echo 0 >/tmp/calls && echo 5 >/tmp/kill-at
PATH=/tmp/bin:$PATH setsid --wait "${with_sigint[@]}" "$new" 2>&1 | read -r -t 30 _ || true
one_container "a closed output pipe" "$old_memory"

# After a signal, Docker fails to start anything. The script must report that the service is down.
for signal in TERM INT; do
  echo "$signal" >/tmp/signal
  fresh_engine
  run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
  touch /tmp/no-start
  run_until 5 "$new" && fail "SIG$signal, and nothing starts: exit status 0"
  rm /tmp/no-start
  grep -q 'IS NOT RUNNING' /tmp/out || fail "SIG$signal, and nothing starts: $(cat /tmp/out)"
  run_until 0 "$old" || fail "after SIG$signal, and nothing started: $(cat /tmp/out)"
done

# Kills a replacement at the point where the new container is running and the previous one still exists.
interrupt_with_both() {
  echo KILL >/tmp/signal
  for at in 9 8 10 7 11; do
    fresh_engine
    rm -f /tmp/lock
    run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
    run_until "$at" "$new" || true
    [[ $(containers | sort) != $'zookeeper running\nzookeeper.prev exited' ]] || return 0
  done
  fail "no killed run left both containers"
}

# A container that never passed a health check may still be part of the quorum, so stopping it requires the gate.
interrupt_with_both
echo other >/tmp/lock
code=0
run_until 0 "$old" || code=$?
[[ $code == 3 && $(containers | sort) == $'zookeeper running\nzookeeper.prev exited' ]] ||
  fail "another definition after a killed run, refused by the gate: exit status $code: $(containers) $(cat /tmp/out)"
rm /tmp/lock
run_until 0 "$old" || fail "another definition after a killed run: $(cat /tmp/out)"
one_container "another definition after a killed run" "$old_memory"

# Docker fails once during the health check, so the new container is rolled back.
fresh_engine
run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/hiccup
code=0
run_until 0 "$new" || code=$?
((code == 1)) || fail "docker fails while the script waits: exit status $code: $(cat /tmp/out)"
"$docker" rm zookeeper.failed >/dev/null
one_container "docker fails while the script waits" "$old_memory"

# An unhealthy new container is kept while its peers are down. If they are reachable, it is rolled back.
fresh_engine
run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/unhealthy
code=0
run_until 0 "$new" --wait 1 || code=$?
[[ $code == 3 && $(containers | sort) == $'zookeeper running\nzookeeper.prev exited' ]] ||
  fail "waiting for others: exit status $code: $(containers) $(cat /tmp/out)"
rm /tmp/unhealthy
run_until 0 "$new" || fail "the peers are up: $(cat /tmp/out)"
one_container "the peers are up" "$new_memory"

ip address add 10.0.0.100/32 dev lo
ip address add 10.0.0.120/32 dev lo
start others python3 -c 'import socket, time
servers = [socket.create_server((address, 2181)) for address in ("10.0.0.100", "10.0.0.120")]
time.sleep(600)'
others=$started
fresh_engine deaf
run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/unhealthy
code=0
run_until 0 "$new" --wait 1 || code=$?
rm /tmp/unhealthy
((code == 1)) || fail "a new version that never listens: exit status $code: $(cat /tmp/out)"
"$docker" rm zookeeper.failed >/dev/null
one_container "a new version that never listens" "$old_memory"
stop "$others"

# The tag points to another image on this host only. The gate's digest must be the same as on the other hosts.
fresh_engine
run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
sed "s/^gate_image=/recorded_id=sha256:$(printf '%064d' 7)\n&/" "$old" >"${old%.sh}-recorded.sh"
chmod +x "${old%.sh}-recorded.sh"
run_until 0 "${old%.sh}-recorded.sh" || fail "another image under the tag: $(cat /tmp/out)"
grep -q 'points to a different image on this host' /tmp/out || fail "the tag is not mentioned: $(cat /tmp/out)"
known=$(</var/lib/herd/roll/zookeeper)
"$docker" tag "sha256:$(printf '%064d' 7)" "$(script_image "$old")"
run_until 0 "${old%.sh}-recorded.sh" || fail "the recorded image under the tag: $(cat /tmp/out)"
! grep -q 'points to a different image' /tmp/out || fail "the tag was not moved: $(cat /tmp/out)"
[[ $(</var/lib/herd/roll/zookeeper) == "$known" ]] || fail "another image under the tag changed the gate's digest"

# The rollback image is the last healthy one, not one that failed.
fresh_engine
id_under() { "$docker" image inspect --format '{{.Id}}' "$1"; }
for version in 1 2 3; do
  sed "s|^    $(script_image "$old")\$|    tool:$version|" "$old" >"${old%.sh}-$version.sh"
  chmod +x "${old%.sh}-$version.sh"
  if [[ $version == 2 ]]; then
    touch /tmp/no-new-start
  fi
  run_until 0 "${old%.sh}-$version.sh" || [[ $version == 2 ]] || fail "version $version: $(cat /tmp/out)"
done
[[ $(head -n 2 /var/lib/herd/state/zookeeper.images | tr '\n' ' ') == "$(id_under tool:3) $(id_under tool:1) " ]] ||
  fail "the recorded images are $(cat /var/lib/herd/state/zookeeper.images)"

# While another host holds the lock, nothing changes and nothing is left behind. A stopped container is still started.
fresh_engine
run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
before=$("$docker" ps --no-trunc --quiet)
echo other >/tmp/lock
code=0
run_until 0 "$new" || code=$?
((code == 3)) || fail "refused by the gate: exit status $code: $(cat /tmp/out)"
grep -q 'zookeeper is being replaced on ops120' /tmp/out || fail "the lock holder is not named: $(cat /tmp/out)"
[[ $(containers) == "zookeeper running" && $("$docker" ps --no-trunc --quiet) == "$before" ]] ||
  fail "refused by the gate, but the containers are $(containers)"
"$docker" stop zookeeper >/dev/null
run_until 0 "$old" || fail "a stopped member was not started: $(cat /tmp/out)"
code=0
run_until 0 "$new" --skip-gate=zookeeper || code=$?
((code == 0)) || fail "--skip-gate: exit status $code: $(cat /tmp/out)"
rm /tmp/lock
one_container "--skip-gate" "$new_memory"

# An unmanaged container of the same name is an error. With --adopt it is kept as .pre-herd, wherever the run is killed.
echo KILL >/tmp/signal
for ((at = 1; ; at += step)); do
  fresh_engine
  "$docker" run --detach --name zookeeper --restart always by-hand >/dev/null
  code=0
  run_until 0 "$new" || code=$?
  ((code == 2)) || fail "an unmanaged container: exit status $code: $(cat /tmp/out)"
  run_until "$at" "$new" --adopt && break
  ((++killed))
  left=$(containers | tr '\n' ' ')
  run_until 0 "$new" --adopt || fail "adopting, killed after call $at (left: $left): $(cat /tmp/out)"
  [[ $(containers | sort) == $'zookeeper running\nzookeeper.pre-herd exited' ]] ||
    fail "adopting, killed after call $at (left: $left): the containers are $(containers)"
done

# After an interrupted adoption, the unmanaged container is restored if the new one fails or --adopt is omitted.
assert_unmanaged_runs() { # AT
  local found
  found=$("$docker" inspect --format '{{.Config.Image}} {{.State.Status}} {{.HostConfig.RestartPolicy.Name}}' zookeeper)
  [[ $found == "by-hand running always" ]] || fail "$1: zookeeper is now $found: $(cat /tmp/out)"
}

for ((at = 1; ; at += step)); do
  for options in --adopt ''; do
    fresh_engine
    "$docker" run --detach --name zookeeper --restart always by-hand >/dev/null
    run_until "$at" "$new" --adopt && break 2
    ((++killed))
    touch /tmp/no-new-start
    code=0
    run_until 0 "$new" ${options:+"$options"} || code=$?
    rm -f /tmp/no-new-start
    # If the run was killed at the very end, the new container is already running.
    if ((code != 0)); then
      assert_unmanaged_runs "adopting, killed after call $at, then $new $options"
    fi
  done
done
((at > 6)) || fail "adopting took only $at calls"

# If the new container does not start, the old one is restored, the new one is kept, and the lock is released.
fresh_engine
run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/no-new-start
code=0
run_until 0 "$new" || code=$?
rm -f /tmp/no-new-start
((code == 1)) || fail "a new container that does not start: exit status $code: $(cat /tmp/out)"
[[ $(containers | sort) == $'zookeeper running\nzookeeper.failed created' && ! -e /tmp/lock ]] ||
  fail "a new container that does not start: the containers are $(containers)"
run_until 0 "$new" || fail "after a failure: $(cat /tmp/out)"
one_container "after a failure" "$new_memory"

# If Docker starts neither container, the script reports that, and the next run recovers.
fresh_engine
run_until 0 "$old" || fail "the first run: $(cat /tmp/out)"
touch /tmp/no-start
code=0
run_until 0 "$new" || code=$?
((code == 1)) || fail "a docker that starts nothing: exit status $code: $(cat /tmp/out)"
grep -q 'zookeeper IS NOT RUNNING on ops110' /tmp/out || fail "the outage is not reported: $(cat /tmp/out)"
if grep -q 'is running again' /tmp/out; then fail "the script claims that a container is running: $(cat /tmp/out)"; fi
rm /tmp/no-start
code=0
"$new" --status >/tmp/out 2>&1 || code=$?
((code == 1)) || fail "--status of a stopped container: exit status $code: $(cat /tmp/out)"
grep -q 'exited, exit code [0-9]*, started ' /tmp/out || fail "--status does not show the exit reason: $(cat /tmp/out)"
run_until 0 "$old" || fail "after a docker that started nothing: $(cat /tmp/out)"
"$docker" rm zookeeper.failed >/dev/null || fail "the new container was not kept"
one_container "after a docker that started nothing" "$old_memory"

# A stale port reservation makes the script restart Docker. A port that another container uses does not, and is an
# error.
cat >/tmp/bin/service <<'SERVICE'
#!/bin/bash
echo "$*" >>/tmp/service && rm -f /tmp/port-held
find /proc/self/fd -lname '/run/herd/*' >>/tmp/service # a dockerd without systemd would keep the lock
SERVICE
chmod +x /tmp/bin/service
fresh_engine
touch /tmp/port-held
run_until 0 "$old" || fail "a stale port: $(cat /tmp/out)"
[[ $(</tmp/service) == "docker restart" ]] || fail "unexpected call of service: $(</tmp/service)"
rm /tmp/service
fresh_engine
"$docker" run --detach --name other --publish 10.0.0.110:2181:2181 by-hand >/dev/null
code=0
run_until 0 "$old" || code=$?
if ((code != 1)) || ! grep -q 'failed to start container zookeeper' /tmp/out; then
  fail "a port of another container: exit status $code: $(cat /tmp/out)"
fi
[[ ! -e /tmp/service ]] || fail "Docker was restarted for a port that is in use"

stop "$engine"

# A dockerd that accepts connections but never responds.
rm -f /run/docker.sock
start hanging python3 -c 'import os, socket, time
server = socket.socket(socket.AF_UNIX)
server.bind("/run/hanging.sock")
server.listen()
os.rename("/run/hanging.sock", "/run/docker.sock")
time.sleep(600)'
hanging=$started
wait_for 10 "a docker that hangs" test -S /run/docker.sock
printf '#!/bin/bash\nexec /usr/bin/timeout 1 docker version --format x\n' >/tmp/bin/timeout
chmod +x /tmp/bin/timeout
code=0
run_until 0 "$old" --status || code=$?
[[ $code == 2 && $(</tmp/out) == *'Docker is not responding: the request timed out'* ]] ||
  fail "a docker that hangs: exit status $code: $(cat /tmp/out)"
stop "$hanging"
((killed >= 8)) || fail "only $killed runs were killed: the wrapper did not see the calls"
log "$killed runs killed and run again, $ended ended by a signal"
