#!/usr/bin/env bash
# shellcheck disable=SC2016  # what happens tonight is for the shell of docker.sh
# Inside the machine of faults.sh: machine.sh TREES NIGHT…
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
trees=$1
WORK=/tmp # of this machine
# shellcheck source=tests/integration/lib.sh
source "$here/lib.sh"

mkdir /tmp/bin
ln -s "$fakes/docker_hook.sh" /tmp/bin/docker
echo secret >/etc/token

# --- words for the nights ---

# Another night: a docker without containers, a host without data.
engine=''
another_night() {
  if [[ -n $engine ]]; then stop "$engine"; fi
  rm -rf /tmp/night /tmp/out* /run/docker.sock /run/herd /var/lib/herd /srv/pages* /srv/.pages* /tmp/requests
  start engine "$fakes/docker_engine.py" --socket /run/docker.sock --log /tmp/requests
  engine=$started
  until_true 10 "the recording engine" test -S /run/docker.sock
}

# tonight BASH: what the stand-in before docker does with a call, whose words are $*; nothing unusual without.
tonight() {
  rm -f /tmp/night
  [[ -z ${1-} ]] || printf '%s\n' "$1" >/tmp/night
}

# run TREE SERVICE [OPTION…]: sets `code`; what it says is in /tmp/out. In a process group of its own: `kill -KILL 0` by
# the stand-in is a power cut for the script.
run() {
  code=0
  { PATH=/tmp/bin:$PATH setsid --wait env --default-signal=INT "$trees/$1/generated/nights/core/$2.sh" "${@:3}" >/tmp/out 2>&1; } 2>/dev/null || code=$?
}

ends_with() { ((code == $1)) || fail "$night: exit code $code, expected $1: $(cat /tmp/out)"; }

# Each with its state, its restart policy, and the LEVEL of its definition: `web running always old,…`.
containers() {
  local format='{{.Name}} {{.State.Status}} {{.HostConfig.RestartPolicy.Name}}{{range .Config.Env}} {{.}}{{end}}'
  "$docker" ps --all --quiet | xargs --no-run-if-empty "$docker" inspect --format "$format" |
    sed -E 's/^\/([^ ]+ [^ ]+ [^ ]+).* LEVEL=([^ ]+).*/\1 \2/; s/^\///; s/ PATH=.*//' | LC_ALL=C sort | paste -sd ,
}
there_is() { [[ $(containers) == "$1" ]] || fail "$night: there is now \`$(containers)\`, expected \`$1\`: $(cat /tmp/out)"; }

says() { grep -qF -- "$1" /tmp/out || fail "$night: it does not say \"$1\": $(cat /tmp/out)"; }

# edited SERVICE NAME SED: the script of a service as another source would have it, as NAME.sh.
# The other machine has the same trees, and may be running a script of that name: it must not find it empty.
edited() {
  local scripts=$trees/old/generated/nights/core draft
  draft=$(mktemp "$scripts/.edited.XXXXXX")
  sed "$3" "$scripts/$1.sh" >"$draft"
  chmod 0755 "$draft"
  mv "$draft" "$scripts/$2.sh"
}

# For `tonight`: what a run script sees of a container, changed by SED.
seen_with() { printf '[[ $* != "container inspect --format {{.State.Status}}"* ]] || { /usr/bin/docker "$@" | sed "%s"; exit; }' "$1"; }

# docker_restarts: once the night has taken its socket away, docker is back after two seconds.
docker_restarts() {
  (until [[ -e /run/away.sock ]]; do sleep 0.1; done; sleep 2; mv /run/away.sock /run/docker.sock) &
}

# For `tonight`: whoever asks for its turn does not get it.
gate_says_no='[[ $* != run*" take keeper "* ]] || { echo "ops2 is down"; exit 3; }'

# --- the nights ---

night_power_cut_then_full_disk() {
  night="power fails between stopping the old and starting the new container, and then docker can create none: the old one runs"
  power_cut_then_full_disk "rename web.next web" "web.next created no new,web.prev exited no old"
}

night_earlier_power_cut_then_full_disk() {
  night="power fails when the old container was stopped, and still has its name; then docker can create none: the old one runs"
  power_cut_then_full_disk "rename web web.prev" "web exited no old,web.next created no new"
}

power_cut_then_full_disk() { # CALL WHAT-IS-LEFT
  run old web
  tonight "[[ \$* != '$1' ]] || kill -KILL 0"
  run new web
  there_is "$2"
  tonight '[[ $1 != create ]] || { echo "no space left on device" >&2; exit 1; }'
  run new web
  ends_with 1
  there_is "web running always old"
  cmp "$trees/old/conf/.web.conf" /var/lib/herd/config/web/.web.conf || fail "$night: it has the new configuration"
}

night_docker_restarts_at_stop() {
  night="docker restarts while the old container is being stopped: it is back"
  run old web
  tonight '[[ $* != "stop web" || -e /tmp/out.once ]] || { touch /tmp/out.once; /usr/bin/docker "$@"; mv /run/docker.sock /run/away.sock; exit 1; }'
  docker_restarts
  run new web
  ends_with 1
  there_is "web running always old"
}

night_docker_restarts_at_start() {
  night="docker restarts while the new container is being started: the old one is back"
  run old web
  tonight '[[ $* != "start web" || -e /tmp/out.once ]] || { touch /tmp/out.once; mv /run/docker.sock /run/away.sock; exit 1; }'
  docker_restarts
  run new web
  ends_with 1
  there_is "web running always old,web.failed created no new"
  [[ $(</tmp/out) != *EMPTY* ]] || fail "an empty variable counts as a change: $(cat /tmp/out)"
}

night_crashes_after_a_power_cut() {
  night="power fails right after the start of a new container that crashes again and again: nobody takes it for one that works"
  run old web
  tonight '[[ $* != "start web" ]] || { /usr/bin/docker "$@"; kill -KILL 0; }'
  run new web
  there_is "web running always new,web.prev exited no old"
  # It has no health command, and docker has started it once more at every look.
  tonight 'restarts=$(date +%s); [[ $* != "container inspect --format {{.State.Status}}"* ]] || {
    /usr/bin/docker "$@" | sed "2s/.*/none/; 3s/.*/$restarts/"; exit; }'
  run new web
  ends_with 1
  there_is "web running always old,web.failed exited no new"
}

night_two_first_runs() {
  night="two first runs side by side, with a secret: the second one leaves alone what the first one started"
  tonight '[[ $1 != create ]] || timeout 20 bash -c "until pgrep -x flock; do sleep 0.1; done" >/dev/null # until the second waits'
  (run old web && ends_with 0) &
  local first=$!
  until_true 20 "the first run" test -e /run/herd/nights-web.lock
  run old web
  ends_with 0
  wait "$first"
  [[ $(grep -cE '"path": "/containers/[^/]*/(re)?start"' /tmp/requests) == 1 ]] || fail "$night: started more than once: $(cat /tmp/out)"
}

night_long_definition() {
  night="a definition that is too long for a label can be changed"
  run long-old web
  ends_with 0
  run long-new web
  ends_with 0
  there_is "web running always new"
}

others_answer() {
  ip address add 10.81.0.2/32 dev lo
  ip address add 10.81.0.3/32 dev lo
  start others python3 -c 'import socket, time
servers = [socket.create_server((address, 2181)) for address in ("10.81.0.2", "10.81.0.3")]
time.sleep(600)'
  until_true 10 "the others" bash -c ': </dev/tcp/10.81.0.3/2181'
}

night_adopted_and_unhealthy() {
  night="what took over from somebody else's container is unhealthy while other hosts are down: the way back stays until they answer"
  "$docker" run --detach --name keeper --restart always --env LEVEL=theirs by-hand >/dev/null
  tonight '[[ $* != "container inspect --format {{.State.Status}}"* ]] || { /usr/bin/docker "$@" | sed "2s/.*/unhealthy/"; exit; }'
  run old keeper --adopt --wait 1
  ends_with 3
  there_is "keeper running always old,keeper.pre-herd exited no theirs"
  others_answer
  run old keeper --wait 1
  ends_with 1
  there_is "keeper running always theirs"
  stop "$started"
}

night_adopted_then_edited() {
  night="power fails after somebody else's container was replaced, and then the source changes: the others are asked before ours is stopped"
  "$docker" run --detach --name keeper --restart always --env LEVEL=theirs by-hand >/dev/null
  tonight '[[ $* != "start keeper" ]] || { /usr/bin/docker "$@"; kill -KILL 0; }'
  run old keeper --adopt
  tonight "$gate_says_no"
  run new keeper
  ends_with 3
  there_is "keeper running always old,keeper.pre-herd exited no theirs"
}

night_hidden_configuration() {
  night="a configuration file whose name starts with a dot is there for the container, and a second run does nothing"
  run old web
  ends_with 0
  cmp "$trees/old/conf/.web.conf" /var/lib/herd/config/web/.web.conf || fail "$night: it is not there"
  run old web
  ends_with 0
  [[ $(</tmp/out) == "ops1 web: keep"* ]] || fail "$night: $(cat /tmp/out)"
}

night_data_moved_away() {
  night="data that was moved away is missed, and nothing is made in its place; --init-volume begins anew"
  run old web
  ends_with 0
  mv /srv/pages /srv/pages.moved
  run old web
  ends_with 2
  [[ ! -e /srv/pages ]] || fail "$night: there is a new /srv/pages"
  run old web --init-volume
  ends_with 0
  [[ -d /srv/pages ]] || fail "$night: there is no new /srv/pages"
}

night_member_that_has_to_stay() {
  night="another member has moved, and the gate says no: the container that stays learns where the others are"
  run old keeper --wait 1
  printf '127.0.0.1\tlocalhost\n10.81.0.1 ops1.test.example.com ops1\n10.81.0.9\tops2\n' >/tmp/out.hosts
  tonight "$gate_says_no"'
    [[ $* != "exec keeper cat /etc/hosts" ]] || exec cat /tmp/out.hosts
    [[ $* != exec*" keeper /bin/sh -c cat >/etc/hosts" ]] || exec cat >/tmp/out.hosts'
  run new keeper
  ends_with 3
  there_is "keeper running always old"
  [[ $(</tmp/out.hosts) == $'127.0.0.1\tlocalhost\n10.81.0.1 ops1.test.example.com ops1\n10.81.0.2\tops2\n10.81.0.3\tops3' ]] ||
    fail "$night: it knows $(cat /tmp/out.hosts)"
}

night_nobody_to_ask() {
  night="a new member that can ask nobody is not started; --ungated starts it"
  tonight '[[ $* != run*" join keeper "* ]] || exit 125'
  run old keeper
  ends_with 3
  there_is ""
  run old keeper --ungated
  ends_with 0
}

night_gate_by_its_id() {
  night="the program that is asked runs in the image that herd.lock knows, whatever its tag names"
  tonight '[[ $* != run*" join keeper "* ]] || echo "$*" >/tmp/out.asked'
  run recorded keeper
  ends_with 0
  [[ $(</tmp/out.asked) == *"--entrypoint=may-i-go sha256:000"* ]] || fail "$night: $(</tmp/out.asked)"
}

night_interrupted_first_start() {
  night="Ctrl-C while a new member is made: the next run asks again whether it may join"
  tonight '[[ $1 != create ]] || { /usr/bin/docker "$@"; kill -INT 0; }'
  run old keeper
  ends_with 1
  [[ ! -e /var/lib/herd/roll/keeper ]] || fail "$night: it takes itself for a member: $(</var/lib/herd/roll/keeper)"
}

night_left_while_stopped() {
  night="a stopped member that the others count on stays, and so does a paused one; one that left is new when it comes back"
  edited keeper keeper-left 's/^hosts=.*/hosts=(ops2 ops3) left=(ops1)/'
  run old keeper
  "$docker" stop keeper >/dev/null
  tonight '[[ $* != run*" leave keeper "* ]] || { echo "ops1 still belongs to it"; exit 3; }'
  run old keeper-left --leave
  ends_with 3
  there_is "keeper exited always old"
  tonight "$(seen_with '1s/.*/paused/')"
  run old keeper-left --leave --ungated
  ends_with 2
  there_is "keeper exited always old"
  tonight
  run old keeper-left --leave
  ends_with 0
  there_is ""
  [[ ! -e /var/lib/herd/roll/keeper ]] || fail "$night: it takes itself for a member"
}

night_removed_by_hand() {
  night="somebody removed the container of a member before it left: it is new when it comes back"
  edited keeper keeper-left 's/^hosts=.*/hosts=(ops2 ops3) left=(ops1)/'
  run old keeper
  [[ -e /var/lib/herd/roll/keeper ]] || fail "$night: it never was a member"
  "$docker" rm --force keeper >/dev/null
  run old keeper-left --plan
  [[ -e /var/lib/herd/roll/keeper ]] || fail "$night: --plan changed something"
  run old keeper-left --leave
  ends_with 0
  [[ ! -e /var/lib/herd/roll/keeper ]] || fail "$night: it takes itself for a member"
}

night_interrupted_group() {
  night="Ctrl-C while the first of several services is replaced: it is back, and the next one is not looked at"
  run old ops-up
  tonight '[[ $1 != stop || -e /tmp/out.once ]] || { touch /tmp/out.once; /usr/bin/docker "$@"; kill -INT 0; }'
  run new ops-up
  ends_with 1
  there_is "keeper running always old,web running always old"
}

night_killed_in_a_group() {
  night="one service waits for others, and the script of another one is killed: the group has failed"
  local codes
  codes=$(bash -c '. "$1" && worse_of 3 137 && worse_of 126 2 && worse_of 3 2 && worse_of 0 3 && worse_of 0 0' - \
    "$trees/old/generated/nights/core/lib.sh" | tr '\n' ' ')
  [[ $codes == "1 1 2 3 0 " ]] || fail "$night: $codes"
}

night_adopted_without_policy() {
  night="somebody else's container has no word about restarts, and ours does not start: theirs is back. One with --rm is left alone"
  "$docker" run --detach --name web --env LEVEL=theirs by-hand >/dev/null
  tonight "$(seen_with 's/^no:0$/:0/')"'
    [[ $* != "start web" || -e /tmp/out.once ]] || { touch /tmp/out.once; exit 1; }'
  run old web --adopt
  ends_with 1
  there_is "web running no theirs"
  "$docker" rm --force web >/dev/null
  "$docker" run --detach --rm --name web --env LEVEL=theirs by-hand >/dev/null
  tonight
  run old web --adopt
  ends_with 2
  says "was started with --rm"
  there_is "web running no theirs"
}

night_slow_start() {
  night="a container is still starting when the time is up: it has the time that its health command gives it"
  run old web
  tonight '[[ $* != "start web" ]] || date +%s >/tmp/out.started
    [[ ! -e /tmp/out.started ]] || (($(date +%s) > $(</tmp/out.started) + 4)) || '"$(seen_with '2s/.*/starting/')"
  run new web --wait 1
  ends_with 0
  there_is "web running always new"
}

night_full_disk_after_it_works() {
  night="the new container works, and then nothing can be written: that is said, and the others are told that it works"
  run old keeper
  mkdir /var/lib/herd/state/keeper.images.herd-new
  edited keeper keeper-image 's/^image=.*/image=tool:2/; s/LEVEL=old/LEVEL=new/'
  run old keeper-image
  ends_with 0
  says "cannot write to /var/lib/herd/state"
  there_is "keeper running always new"
  [[ $(</var/lib/herd/roll/keeper) =~ ^[0-9a-f]{64}$ ]] || fail "$night: its note says $(</var/lib/herd/roll/keeper)"
}

night_docker_dies() {
  night="docker ends for good while a container is replaced: it is said that nothing runs"
  run old web
  ln -s /bin/true /tmp/bin/sleep
  tonight '[[ $* != "stop web" ]] || { /usr/bin/docker "$@"; mv /run/docker.sock /run/gone.sock; exit 1; }'
  run new web
  rm /tmp/bin/sleep
  ends_with 1
  says "web DOES NOT RUN on ops1"
  mv /run/gone.sock /run/docker.sock
  tonight
  run new web
  ends_with 0
}

night_empty_mark() {
  night="a power cut has left the mark beside the data empty: it is said what belongs there"
  run old web
  : >/srv/.pages.herd-volume
  run old web
  ends_with 2
  says 'write `nights web ops1` into that file'
  echo nights web ops1 >/srv/.pages.herd-volume
  run old web
  ends_with 0
}

night_other_image_store() {
  night="a docker that has ids of its own takes the image that it pulled by its digest, and pulls it once"
  tonight '[[ $* != "image inspect"*" sha256:"*7 ]] || exit 1
    [[ $1 != pull ]] || { echo "$*" >>/tmp/out.pulled; exit; }
    [[ $* != "image inspect"*@sha256:* || -e /tmp/out.pulled ]] || exit 1'
  run recorded web
  ends_with 0
  run recorded web
  ends_with 0
  [[ $(</tmp/out) == *"ops1 web: keep"* && $(wc -l </tmp/out.pulled) == 1 ]] || fail "$night: $(cat /tmp/out /tmp/out.pulled)"
}

night_broken_while_another_is_down() {
  night="a new version never gets healthy while another host is down, and needs no other: the earlier one is back"
  edited keeper alone-old '/^gate=(/,/^)/d'
  edited keeper alone-new '/^gate=(/,/^)/d; s/LEVEL=old/LEVEL=new/'
  run old alone-old
  tonight "$(seen_with '2s/.*/unhealthy/')"
  run old alone-new --wait 1
  ends_with 1
  there_is "keeper running always old,keeper.failed exited no new"
}

for name in "${@:2}"; do
  another_night
  "$name"
  say "$night"
done
