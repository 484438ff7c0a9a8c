#!/usr/bin/env bash
# Runs on the virtual host of dns_engine.sh.
set -euo pipefail

WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM

# expect_bind STATUS VARIANT STRING: runs the server's script, which must exit with STATUS and print STRING.
expect_bind() {
  expect "$1" "$WORK/$2/core/bind.sh"
  show_output
  assert_output "$3"
}
container() { "$docker" inspect --format '{{.Id}} {{.State.StartedAt}}' bind; }
mail_is() { [[ $(dig -r @10.78.0.7 +short mail.test.example.com) == "$1" ]] || fail "mail is not $1"; }

start dockerd-machine dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap 'stop "$dockerd"' EXIT
wait_for 60 "dockerd on the machine" "$docker" version

log "first run, and a second one that changes nothing"
expect_bind 0 first bind
mail_is 192.0.2.1
before=$(container)
expect_bind 0 first ': keep'
"$docker" exec bind bash -c "grep -q \"^Uid:.\$(id -u bind)\" /proc/\$(</var/lib/herd/named.pid)/status" ||
  fail "named runs as root"

log "a changed record is a reload, and an invalid zone changes nothing"
expect_bind 0 changed ': reload'
mail_is 192.0.2.2
expect_bind 1 invalid 'bad dotted quad'
mail_is 192.0.2.2
[[ $(container) == "$before" ]] || fail "the container was replaced"

log "a container on the same host may recurse"
answer=$("$docker" run --rm --entrypoint=dig "$("$docker" inspect --format '{{.Image}}' bind)" \
  @10.78.0.7 mail.test.example.com)
grep -q 'flags:.* ra;' <<<"$answer" || fail "recursion is not available: $answer"

log "the server survives a restart"
"$docker" restart bind >/dev/null
wait_for 30 "named" "$docker" exec bind herd-pull health
mail_is 192.0.2.2
