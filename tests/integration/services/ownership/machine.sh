#!/usr/bin/env bash
# Runs on the virtual host of ownership.sh.
set -euo pipefail
# shellcheck source=tests/integration/services/ownership/caller.sh
source "$(dirname "${BASH_SOURCE[0]}")/caller.sh"

core=$sent/tree/core state=/var/lib/herd units=/etc/systemd/system
probe() {
  call "$1" probe "${@:2}" '' '' "$release" 'service:db=core/db.sh --dry-run' 'service:dump=core/dump.sh --dry-run'
}
instances() { "$docker" inspect --format '{{.Id}} {{.State.StartedAt}}' db dump; }
files() { find "$state" /srv -printf '%p %T@\n'; }
assert_undisturbed() { [[ $(instances) == "$original" ]] || fail "a container was restarted"; }

log "a host without Docker"
compile production
mv "$docker" /tmp/docker
call 0 identify db dump
reported '.kind == "host" and .action == "keep"'
call 0 probe '' '' "$release" 'setup:box=machines/box/prepare.sh --dry-run' \
  'service:db=core/db.sh --dry-run' 'agent:a=missing.sh'
reported '.kind == "setup" and .resource == "box" and .needs_docker and .action == "update"'
reported '.kind == "agent" and (.error | contains("missing.sh"))'
[[ $(</tmp/reports) != *'"kind":"service"'* ]] || fail "a service was examined without Docker"
mv /tmp/docker "$docker"
expect 1 test -e "$state"

log "the lock and the record"
call 2 deliver "$release"
call 0 lock "$holder" ''
token=second call 4 lock "$holder" ''
reported '.kind == "lock" and .token == "first" and .user == "ada"'
printf 'one\ntwo\n' >"$sent/record"
token=second call 2 unlock && logged "lost its lock"
expect 1 test -e "$state"
expect 0 flock /run/herd/shop-production.deployment.busy timeout 20 bash "$sent/tree/machines/deploy.sh" \
  "${owner[@]}" box1 first unlock
call 0 record
cmp /tmp/reports "$sent/record"
expect 0 test "$(stat -c %a "$state/owners/shop-production/record")" = 600
echo '7 digest' >"$sent/record"
call 0 lock "$holder" '' && call 0 unlock && rm "$sent/record"
call 0 identify
reported ".record == \"$(sha256sum <<<'7 digest' | cut -c 1-64)\""

log "a power failure right after the first container was created"
mkdir /tmp/bin
# shellcheck disable=SC2016 # the stub expands these
printf '#!/bin/sh\n/usr/bin/docker "$@" || exit\n[ "$1" != create ] || kill -KILL 0\n' |
  install /dev/stdin /tmp/bin/docker
HERD_SECRETS=$sent/secrets PATH=/tmp/bin:$PATH expect 137 setsid "$core/db.sh"
deploy db dump
echo row >/srv/rows/table
original=$(instances)

log "reports, with secrets that equal their words"
probe 0
reported '.kind == "files" and .action == "keep" and .linked == ["db", "dump"]'
reported '.kind == "service" and .resource == "db" and .action == "keep" and .running and .health == "running"'
reported '.resource == "dump" and .action == "keep" and .health == "succeeded"'
reported '.kind == "container" and .service == "db" and .volumes == ["rows"]'
printf '%s\n' 'a"b\c' nabc >"$sent/secrets/other"
cat >"$core/leak.sh" <<'END'
echo '{"kind":"app","notes":["1 a\"b\\c","\nabc","hunter2\\"]}'
printf 'hunter2 \377\033 é' >&2
exit 1
END
call 0 probe '' '' "$release" agent:a=core/leak.sh
reported '.notes == ["1 ********", "\nabc", "********\\"]'
reported '.error == "******** \ufffd\u001b é"'

log "another environment, project or host name is refused"
before=$(files)
host=box2 call 5 identify db
reported '.claimable and (.error | contains("named box1"))'
project=2 compile production
call 5 identify
compile staging
call 5 identify db
reported '(.claimable | not) and (.error | contains("environment production"))'
host=stage1 call 5 identify other
probe 5
expect 2 "$core/db.sh" --adopt
logged "belongs to cluster shop (environment production"
expect 2 "$core/box-up.sh" --prune
for path in /srv/rows /srv/rows/inner; do
  compile staging "s/service db/service db2/; s|/srv/rows|$path|"
  HERD_SECRETS=$sent/secrets expect 2 "$core/db2.sh"
  logged "overlaps with the data of service db of shop-production"
done
[[ $(files) == "$before" ]] || fail "a refused deployment changed a file"

log "disjoint environments coexist, and labels prove nothing"
disjoint='s/(service db|job dump)/&2/; s|/srv/|/srv/staging-|'
touch /etc/x
import_image evil --change 'LABEL org.herdc.cluster=shop-staging org.herdc.service=../../../../etc/x org.herdc.digest=x'
"$docker" run --detach --name stranger evil /busybox sleep 9999 >/dev/null
"$docker" create --name twin --label org.herdc.service=db2 evil /busybox true >/dev/null
compile staging "$disjoint"
call 0 identify --take-over db2
reported '.action == "keep"'
deploy db2
call 5 identify --take-over db2 db
import_image "tiny:$(printf %032d 1)" --change 'LABEL org.herdc.built-for=shop' # fetched for production
expect 0 "$sent/tree/images/gc.sh"
compile staging 's/(service db|job dump)/&3/; s|/srv/|/srv/other-|'
expect 0 "$core/box-up.sh" --remove db2
HERD_SECRETS=$sent/secrets expect 0 "$core/box-up.sh" --prune
assert_empty "the container of db2" "$docker" ps --all --quiet --filter 'name=^db2$'
expect 0 "$docker" inspect stranger twin "tiny:$(printf %032d 1)"
expect 0 test -e /etc/x
assert_undisturbed
call 0 probe '' '' "$release"
reported '.resource == "stranger" and .service == null'

log "an agent belongs to one deployment"
install -D /dev/null "$sent/tree/slaves/pool/provision.sh"
call 0 lock "$holder" ''
call 0 deliver "$release"
call 0 run "$release" slaves/pool/provision.sh
compile production
call 5 identify agent:workers

take_over() { # CLAIMABLE
  call 5 identify db dump
  reported "(.claimable // false) == $1"
  before=$(files)
  call 0 identify --take-over db dump
  reported '.action == "take over" and .changes'
  probe 0 --take-over
  reported '.resource == "db" and .action == "keep"'
  reported '.resource == "dump" and .health == "succeeded" and .action != "run"'
  [[ $(files) == "$before" ]] || fail "the preview of a take-over changed a file"
  call 0 lock "$holder" ''
  call 0 take_over db dump
}

log "take-over: a lost project ID, and a host without a record"
project=2 compile production
take_over false
deploy db dump
rm -r "$state/owners/shop-production"
compile production
take_over true
echo one >"$sent/record"
deploy db dump
assert_undisturbed

log "take-over: a renamed cluster"
cp "$sent"/tree/machines/box/*.service "$units/"
mkdir -p "$units/multi-user.target.wants"
ln -s "$units/herd-shop-production-box.service" "$units/multi-user.target.wants/"
printf '# herd %s shop-production\n' begin end >>/etc/hosts
store='s/cluster shop/cluster store/'
compile production "$store"
take_over true
left=$(find "$units" "$state" -maxdepth 2 -name '*shop-production*')
[[ -z $left ]] || fail "files of the previous name remain: $left"
expect 0 grep -q 'begin store-production' /etc/hosts
HERD_BOOT=yes expect 0 "$(sed -n 's/^ExecStart=//p' "$units/multi-user.target.wants/herd-store-production-box.service")"
logged "db: keep"
deploy db dump
call 0 identify db
reported ".record == \"$(sha256sum <<<one | cut -c -64)\""
assert_undisturbed

log "take-over: a renamed host, manually"
store+='; s/box1/box9/' host=box9
export HERD_HOST=box9
compile production "$store"
expect 2 "$core/db.sh"
expect 0 "$sent/tree/machines/box/prepare.sh" --take-over db
assert_undisturbed
deploy db dump
original=$(instances)

log "the data guard"
mkdir /srv/existing
for edit in 's|/srv/rows|/srv/existing|' '/rows/d' 's|"/data"|"/other"|' 's|/srv/rows|/srv/new|'; do
  compile production "$store; $edit; s|/srv/dumps|/srv/new-dumps|"
  probe 0
  reported '.resource == "db" and .abandons == ["rows"]'
  reported '.resource == "dump" and .abandons == ["dumps"]'
  expect 2 "$core/db.sh" --init-volume=rows --skip-gate=db --allow-data-change=unknown
  logged --allow-data-change=rows
done
expect 2 "$core/dump.sh"
expect 2 "$core/dump.sh" --run
assert_undisturbed
expect 1 test -e /srv/new
mv /srv/dumps /srv/new-dumps
expect 0 "$core/dump.sh"
expect 0 "$core/db.sh" --json --allow-data-change=rows --allow-data-change=unknown
reported '.action == "replace"'

log "a missing image is reported, and loaded from the standard input"
reference=$(script_image "$core/db.sh")
"$docker" save "$reference" >/tmp/image.tar
"$docker" rmi "$reference" >/dev/null
call 0 lock "$holder" ''
call 0 deliver "$release"
call 2 pull "$release" db
reported ".kind == \"image\" and .resource == \"$reference\""
call 0 load "$release" </tmp/image.tar
call 0 pull "$release" db
