#!/usr/bin/env bash
# Runs on the virtual host of service_engine.sh.
set -euo pipefail
WORK=$1
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
trap 'exit 143' TERM

tree=$WORK/project/generated/options
script=$tree/core/web.sh
configuration=$tree/core/web/web.conf

# expect_script STATUS STRING OPTION…: the script must exit with STATUS and print STRING.
expect_script() {
  expect "$1" "$script" "${@:3}"
  assert_output "$2"
}
container() { "$docker" inspect --format '{{.Id}} {{.State.StartedAt}}' web; }
inside() { "$docker" exec web bash -c "$1" 2>&1 || true; }
holds() { [[ $(inside "$1") == "$2" ]] || fail "inside, \`$1\` says \`$(inside "$1")\`, expected \`$2\`"; }

start dockerd dockerd --exec-root /run/docker-exec --cgroup-parent "/${WORK##*/}"
dockerd=$started
trap '"$docker" rm --force web reader client site >/dev/null 2>&1 || true; stop "$dockerd"' EXIT
wait_for 60 "dockerd" "$docker" version
"$docker" import "$(<"$WORK/debian")" "$(script_image "$script")" >/dev/null

log "the service does not start without its disk"
expect_script 2 "no disk is mounted at /disk" --dry-run
expect_script 2 "no disk is mounted at /disk"
[[ -z $("$docker" ps --all --quiet) && ! -e /disk/web ]] ||
  fail "something was created although the disk is not mounted"

log "the options take effect in the container"
mkdir -p /disk
mount -t tmpfs first /disk
expect_script 0 "add: the directory /disk/web/pages" --dry-run
expect_script 0 "web: healthy"
[[ $(stat -c '%u:%g %a' /disk/web/pages) == "33:33 750" ]] ||
  fail "the directory belongs to $(stat -c %u:%g /disk/web/pages)"
# Read the limits of PID 1, because runc before 1.1.13 raises the soft limit of `docker exec` processes.
# shellcheck disable=SC2016 # the shell in the container expands it
holds 'read -r _ _ _ soft hard _ < <(grep "^Max open files" /proc/1/limits); echo "$soft $hard"' "100 200"
holds 'cat /proc/sys/net/core/somaxconn' 77
holds 'grep CapBnd /proc/self/status | tr -d "[:space:]"' CapBnd:0000000000000001
holds 'touch /x && echo written' "touch: cannot touch '/x': Read-only file system"
holds 'touch /run/x && echo written' written
holds 'cp /bin/true /var/tmp/ && /var/tmp/true && echo ran' ran
holds 'cp /bin/true /run/ && /run/true 2>/dev/null || echo refused' refused
holds 'df --output=size /dev/shm | tail -n 1 | tr -d " "' 8192
holds 'tr -d "\0" </proc/1/comm' docker-init

log "a renamed container gets its name back"
before=$("$docker" inspect --format '{{.Id}}' web)
"$docker" rename web lighthouse
expect_script 0 "web: "
[[ $("$docker" ps --all --no-trunc --format '{{.Names}} {{.ID}}') == "web $before" ]] ||
  fail "the container was replaced or duplicated: $("$docker" ps --all)"
before=$(container)
expect_script 0 "keep"

log "scripts with other comments, as from another version of herdc, keep the container"
cp -a "$tree" /tmp/other-version
find /tmp/other-version -name '*.sh' -exec sed -i 's/^# /# herdc 99: /' {} +
script=/tmp/other-version/core/web.sh expect_script 0 "keep"
[[ $(container) == "$before" ]] || fail "other comments restarted the container"

log "drift is corrected in place"
"$docker" update --memory 128m --memory-swap 256m web >/dev/null
expect_script 0 "memory-swap: 256m -> 96m"
[[ $("$docker" inspect --format '{{.HostConfig.Memory}} {{.HostConfig.MemorySwap}}' web) == "67108864 100663296" ]] ||
  fail "the memory limit differs from the declared one"

log "configuration is reloaded, rejected and rolled back"
echo workers=two >"$configuration"
expect_script 0 "reload" --dry-run
expect_script 0 "reload"
[[ $(</disk/web/pages/now) == two ]] || fail "the process did not read its new file"
echo nonsense >"$configuration"
expect_script 1 "nothing was changed"
[[ $(inside 'cat /etc/web/web.conf') == workers=two ]] || fail "an invalid file was installed"
[[ $(container) == "$before" ]] || fail "a reload restarted the container"
echo workers=crash >"$configuration"
expect_script 1 "restoring the previous files"
wait_for 20 "the previous configuration" grep -qx two /disk/web/pages/now
[[ $("$docker" inspect --format '{{.State.Running}}' web) == true ]] || fail "the service is not running"
echo workers=two >"$configuration"
expect_script 0 "web: healthy"

log "the disk fills up after the container was stopped: it is rolled back"
before=$("$docker" inspect --format '{{.Id}}' web)
mkdir /tmp/full
printf '#!/bin/sh\necho "cp: No space left on device" >&2\nexit 1\n' >/tmp/full/cp
chmod +x /tmp/full/cp
sed 's/--pids-limit=.*/--pids-limit=99/' "$script" >"$tree/core/other.sh"
chmod +x "$tree/core/other.sh"
code=0
PATH=/tmp/full:$PATH "$tree/core/other.sh" >"$WORK/out" 2>&1 || code=$?
[[ $code == 1 && $("$docker" ps --all --format '{{.Names}} {{.State}}') == 'web running' ]] ||
  fail "a full disk: exit status $code: $("$docker" ps --all) $(cat "$WORK/out")"
[[ $("$docker" inspect --format '{{.Id}} {{.HostConfig.RestartPolicy.Name}}' web) == "$before always" ]] ||
  fail "a full disk: the container was replaced or has lost its restart policy"
expect_script 0 "keep"

log "a port on an address that is not there yet: exit status 2, which the boot unit retries"
sed 's/--pids-limit=.*/& --publish=10.99.0.1:9999:9999/' "$script" >"$tree/core/other.sh"
"$docker" rm --force web >/dev/null
script=$tree/core/other.sh expect_script 2 "an address that this host does not have"
ip address add 10.99.0.1/32 dev lo
script=$tree/core/other.sh expect_script 0 "web: healthy"
expect_script 0 "web: healthy"

log "data disks: unmounted, empty, and from another host"
"$docker" stop web >/dev/null
umount /disk
expect_script 2 "no disk is mounted at /disk"
mount -t tmpfs second /disk
expect_script 2 "web had data in /disk/web/pages" --dry-run
expect_script 2 "web had data in /disk/web/pages"
[[ ! -e /disk/web ]] || fail "something was created on the wrong disk"
mkdir /disk/web
echo "options web box8" >/disk/web/.pages.herd-volume
expect_script 2 "contains data of service web on box8" --init-volume=/disk/web/pages
rm -r /disk/web
expect_script 0 "created the directory /disk/web/pages" --init-volume=/disk/web/pages
expect_script 0 "keep"

# shellcheck source=tests/integration/services/service_engine/secrets.sh
source "$integration/services/service_engine/secrets.sh"
# shellcheck source=tests/integration/services/service_engine/config.sh
source "$integration/services/service_engine/config.sh"
