#!/usr/bin/env bash
# Runs on the virtual host of compose.sh.
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
# shellcheck source=/dev/null
source "$WORK/environment"
cd "$WORK"
start dockerd-host dockerd --group nogroup --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
trap 'stop "$started"' EXIT
wait_for 60 "dockerd on the host" "$docker" version
umask 077

herdc() {
  HOME=$WORK/home PATH=$WORK/bin:/usr/bin:/bin setpriv --reuid=nobody --regid=nogroup --clear-groups herdc "$@" 2>&1 |
    tee output | sed 's/^/          | /'
}
url() { awk -v label="$1" '$1 " " $2 == label { print $3 }' output; }
get() { curl --silent --show-error --fail --max-time 10 "$1"; }
containers() {
  "$docker" ps --all --quiet | xargs "$docker" inspect --format '{{.Name}} {{.Id}} {{.State.StartedAt}}' | sort
}
# receives URL FILE: the response must have the bytes of the file.
receives() { get "$1" | cmp - "$2" || fail "$1 returned $(get "$1")"; }

log "the project of \`herdc init\` keeps its data until \`down --volumes\`"
herdc up shop
assert_equal "the URL" http://localhost:8080/ "$(url 'edge *')"
assert_equal "the page" 'Hello from herdc! This is visit number 1.' "$(get http://localhost:8080/)"
before=$(containers)
herdc up shop
assert_equal "the containers" "$before" "$(containers)"
herdc down shop
assert_equal "the containers after herdc down" '' "$("$docker" ps --all --quiet)"
herdc up shop
assert_equal "the page" 'Hello from herdc! This is visit number 2.' "$(get http://localhost:8080/)"
herdc down shop
herdc down shop --volumes
assert_equal "the volumes" '' "$("$docker" volume ls --quiet)"

log "examples/web"
herdc up web --port 0
for visit in 1 2 3; do
  assert_equal "the page" "Hello from herdc! This is visit number $visit." "$(get "$(url 'edge www.example.com')")"
done
"$docker" ps --format '{{.Ports}}' | tr , '\n' | grep -F -- '->' >published
! grep -v '^ *127\.0\.0\.1:' published || fail "a port is not on loopback"
[[ ! -e /srv/shop ]] || fail "a production path was created"
herdc down web --volumes

for example in nomad kubernetes; do
  log "examples/$example responds as soon as it is up"
  herdc up "$example" --port 0
  get "$(url 'edge www.example.com')" | grep -qi "hello from.* $example" || fail "unexpected response"
  herdc down "$example" --volumes
done

log "hostile strings arrive unchanged in a service and in an app"
herdc up lab
shop=$(url 'edge shop.example.com') quorum=$(url 'edge quorum.example.com')
wait_for 20 "the service" get "$quorum"
{ cat lab/token && echo; } >hostile
for site in "$shop" "$quorum"; do
  for path in argument env/HOSTILE; do receives "$site$path" hostile; done
  for path in env/TOKEN file/run/secrets/token; do receives "$site$path" lab/token; done
done
for name in printed sealed placed; do receives "${quorum}file/run/secrets/$name" lab/token; done
for path in file/etc/lab/text file/etc/lab/both env/BOTH; do receives "$quorum$path" hostile; done
get "${quorum}file/proc/self/limits" | grep -Eq 'open files +512 +1024' || fail "the ulimit is not set"

log "a job on Kubernetes has run, with its secret and its file"
grep -q 'greet.job: succeeded' output || fail "the job did not run"
"$docker" logs "$("$docker" ps --all --quiet --filter name=greet.job)" | cmp - <(cat lab/token hostile) ||
  fail "the job lacks its secret or its file"

log "the proxy reaches every task, and the hosts in variables lead to containers"
assert_equal "the tasks" 'shop.task1 shop.task2' \
  "$(for _ in 1 2 3 4; do get "${shop}env/HOST" && echo; done | sort -u | xargs)"
task=$("$docker" ps --quiet --filter name=shop.task1)
# shellcheck disable=SC2016 # the container's shell expands these
"$docker" exec "$task" bash -ec 'for peer in ${QUORUM//,/ }; do : <"/dev/tcp/${peer/://}"; done'
assert_equal "the peers" quorum.ops1,quorum.ops2,quorum.ops3 "$(get "${quorum}env/PEERS")"

log "a new secret replaces only the containers that use it, and the job does not run again"
before=$(containers)
echo other >local/placed
herdc up lab
assert_equal "the replaced containers" 'quorum.ops1 quorum.ops2 quorum.ops3' \
  "$(comm -13 <(echo "$before") <(containers) | grep -o 'quorum\.ops.\|shop\|edge\|prepare' | xargs)"
wait_for 20 "the service" get "$(url 'quorum http')"
receives "$(url 'quorum http')/file/run/secrets/placed" local/placed
assert_equal "the runs of the job" run "$(get "$(url 'quorum http')/file/data/runs")"

log "a failed job stops the start"
sed -i 's|echo run >>/data/runs|exit 7|' lab/cluster.herd
! herdc up lab || fail "the job did not fail"
grep -q 'job prepare failed' output || fail "the job is not named"
herdc down lab --volumes
assert_equal "the leftovers" '' \
  "$("$docker" ps --all --quiet)$("$docker" volume ls --quiet)$(find home/.local -path '*secrets/*')"
