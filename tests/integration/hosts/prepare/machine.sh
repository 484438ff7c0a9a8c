#!/usr/bin/env bash
# Runs on the virtual host of prepare.sh. Usage: machine.sh SCRIPT
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
script=$1
WORK=/tmp # `expect` writes the output to /tmp/out

# Prints checksums of everything that the script could change, except apt's and dpkg's logs and backups.
state() { find /etc /var/lib/dpkg/status -type f -print0 | sort -z | xargs -0 sha256sum; }

# As left by Debian's installer and cloud-init, with unrelated names, and this host's name on the localhost line.
cat >/etc/hosts <<'HOSTS'
127.0.0.1	localhost OPS110
127.0.1.1 ops110.prod.example.com ops110 printer # by the installer
127.0.1.1	ops120
::1 localhost ip6-localhost ip6-loopback ops110
# 127.0.1.1 ops100
10.9.9.9 ops110.elsewhere.example.com backup
HOSTS

before=$(state)
expect 0 "$script" --dry-run
[[ $(state) == "$before" ]] || fail "--dry-run changed something"
said='update in place: remove the names of hosts from the loopback entries of /etc/hosts'
grep -q 'the hosts of factual-mesosphere in /etc/hosts' /tmp/out ||
  fail "--dry-run does not mention /etc/hosts: $(cat /tmp/out)"
grep -qF "$said" /tmp/out || fail "--dry-run does not list the removed names: $(cat /tmp/out)"

# Status 3 means that the kernel needs a reboot for swap accounting.
expect "0 3" "$script"
for number in 100 110 120; do
  found=$(getent hosts "ops$number" | awk 'NR == 1 { print $1 }')
  [[ $found == "10.0.0.$number" ]] || fail "ops$number is '$found' after prepare.sh: $(cat /etc/hosts)"
  # Programs use getaddrinfo, which would return a loopback address first.
  for name in "ops$number" "ops$number.prod.example.com"; do
    found=$(getent ahosts "$name" | awk '{ print $1 }' | sort -u)
    [[ $found == "10.0.0.$number" ]] || fail "getaddrinfo returns '$found' for $name: $(cat /etc/hosts)"
  done
done
grep -qF "$said" /tmp/out || fail "the removed names are not listed: $(cat /tmp/out)"
expected="127.0.0.1 localhost # herd: was 127.0.0.1	localhost OPS110
127.0.1.1 printer # herd: was 127.0.1.1 ops110.prod.example.com ops110 printer # by the installer
# herd: was 127.0.1.1	ops120
::1 localhost ip6-localhost ip6-loopback # herd: was ::1 localhost ip6-localhost ip6-loopback ops110
# 127.0.1.1 ops100
10.9.9.9 ops110.elsewhere.example.com backup"
[[ $(sed '1,/^# herd end/d' /etc/hosts) == "$expected" ]] ||
  fail "unexpected lines outside the managed block: $(cat /etc/hosts)"
for name in localhost printer; do
  grep -q '^\(127\.\|::1\)' <<<"$(getent ahosts "$name")" || fail "$name does not resolve to loopback any more"
done

after=$(state)
expect "0 3" "$script"
[[ $(state) == "$after" ]] || fail "a second run changed something: $(diff <(echo "$after") <(state))"

# Some tools add the line again at every boot. It is removed again, even though the managed block is up to date.
printf '127.0.1.1 ops110\n' >>/etc/hosts
expect "0 3" "$script"
[[ $(tail -n 1 /etc/hosts) == "# herd: was 127.0.1.1 ops110" ]] || fail "a second 127.0.1.1 stayed: $(cat /etc/hosts)"
grep -q 'the hosts of' /tmp/out && fail "an unchanged block is reported: $(cat /tmp/out)"

printf '127.0.1.1 ops110' >/etc/hosts # without a line feed
expect "0 3" "$script"
[[ $(getent ahosts ops110 | awk 'NR == 1 { print $1 }') == 10.0.0.110 ]] || fail "$(cat /etc/hosts)"

rm /etc/hosts
expect 0 "$script" --dry-run
[[ ! -e /etc/hosts ]] || fail "--dry-run created /etc/hosts"
expect "0 3" "$script"

sed -i '/^# herd end/d' /etc/hosts
damaged=$(cat /etc/hosts)
expect 2 "$script"
[[ $(cat /etc/hosts) == "$damaged" ]] || fail "a damaged /etc/hosts was rewritten"

rm /etc/hosts

# daemon.json is read by a real dockerd. Existing members keep their values and their order.
daemon=/etc/docker/daemon.json
start_dockerd() {
  dockerd --data-root /tmp/docker --storage-driver vfs --bridge=none --iptables=false "$@" >/tmp/dockerd.log 2>&1 &
  dockerd=$!
  for ((i = 0; i < 100; ++i)); do
    if "$docker" version >/dev/null 2>&1; then return; fi
    sleep 0.2
  done
  fail "no dockerd: $(tail -n 5 /tmp/dockerd.log)"
}
stop_dockerd() { kill "$dockerd" && { wait "$dockerd" || true; }; }
live_restore() { "$docker" info --format '{{.LiveRestoreEnabled}}'; }

rm -f "$daemon"
start_dockerd
[[ $(live_restore) == false ]] || fail "live-restore was already on"
expect "0 3" "$script"
[[ $(live_restore) == true ]] || fail "dockerd did not read the new file: $(cat /tmp/out)"
python3 -c 'import json; assert json.load(open("/etc/docker/daemon.json"))["log-opts"]["max-size"] == "10m"'
# dockerd applies log limits only at startup, so the script reports a manual step until then.
expect 3 "$script"
grep -q 'manual step: run systemctl restart docker' /tmp/out ||
  fail "the pending restart is not reported: $(cat /tmp/out)"
stop_dockerd
start_dockerd
expect "0 3" "$script"
! grep -q 'restart docker' /tmp/out || fail "a restart is still reported after dockerd was restarted: $(cat /tmp/out)"
stop_dockerd
theirs=$'{\n\t"labels" : [ "rack=}{" ],\n  "debug":true }'
printf '%s\n' "$theirs" >"$daemon"
chmod 0600 "$daemon"
start_dockerd # dockerd refuses to start if a flag duplicates a setting
expect "0 3" "$script"
expected='{"labels":["rack=}{"],"debug":true,"live-restore":true,"log-opts":{"max-size":"10m","max-file":"3"}}'
[[ $(live_restore) == true && $(jq --compact-output . "$daemon") == "$expected" ]] ||
  fail "the existing content was changed: $(cat "$daemon" /tmp/out)"
[[ $(stat -c %a "$daemon") == 600 ]] || fail "the mode of $daemon changed"
before=$(sha256sum "$daemon")
expect "0 3" "$script"
[[ $(sha256sum "$daemon") == "$before" ]] || fail "a second run changed $daemon"
printf '%s' "$theirs" >"$daemon"
mv "$daemon" /tmp/kept
stop_dockerd
start_dockerd --live-restore --log-opt max-size=1m
mv /tmp/kept "$daemon"
expect "0 3" "$script"
[[ $(<"$daemon") == "$theirs" ]] || fail "$daemon duplicates flags of dockerd, which would prevent it from starting"
stop_dockerd
# On a swarm node, live-restore would prevent dockerd from starting. This is detected even while dockerd is stopped.
rm "$daemon"
start_dockerd
"$docker" swarm init --advertise-addr 10.0.0.110 >/dev/null
expect "0 3" "$script"
[[ $(<"$daemon") == *log-opts* && $(<"$daemon") != *live-restore* ]] || fail "in a swarm: $(cat "$daemon")"
stop_dockerd
rm "$daemon"
printf '{ "data-root": "/tmp/docker" }' >"$daemon"
expect "0 3" "$script"
[[ $(<"$daemon") == *log-opts* && $(<"$daemon") != *live-restore* ]] ||
  fail "in a swarm, without dockerd: $(cat "$daemon")"
for text in '{ "live-restore": false, "log-opts": {} }' '{ "live-restore": ' '[]'; do
  printf '%s' "$text" >"$daemon"
  expect 3 "$script"
  grep -q "manual step: .*$daemon" /tmp/out || fail "no manual step is reported for $text: $(cat /tmp/out)"
  [[ $(<"$daemon") == "$text" ]] || fail "it changed $text"
done
rm "$daemon"

# The existing kernel command line is kept, with either kind of quotes. update-grub is stubbed.
for quote in "'" '"'; do
  printf 'GRUB_CMDLINE_LINUX=%sconsole=ttyS0%s' "$quote" "$quote" >/etc/default/grub
  found=$(bash -euc 'source "$1"
    import prepare/kernel
    update-grub() { :; }
    edit_grub
    . /etc/default/grub
    echo "$GRUB_CMDLINE_LINUX"' - "${script%/machines/*}/runtime/import.sh")
  [[ $found == 'console=ttyS0 cgroup_enable=memory swapaccount=1' ]] || fail "the kernel would start with $found"
done
rm /etc/default/grub

# The boot unit passes systemd-analyze, and is installed if systemd is running. systemctl is stubbed.
unit=$(dirname "$script")/herd-factual-mesosphere-ops.service
grep -q 'systemd is not running' /tmp/out || fail "the missing systemd is not reported"
found=$(systemd-analyze verify --man=no "$unit" 2>&1 | grep -F "${unit##*/}" || true)
[[ -z $found ]] || fail "systemd-analyze: $found"
mkdir -p /run/systemd/system /etc/systemd/system
cat >/usr/local/bin/systemctl <<'STUB'
#!/bin/sh
printf '%s\n' "$*" >>/tmp/systemctl
case $1 in
  is-enabled) test -e "/tmp/enabled-$3" ;;
  enable) touch "/tmp/enabled-$3" ;;
esac
STUB
chmod +x /usr/local/bin/systemctl
expect "0 3" "$script"
cmp "$unit" "/etc/systemd/system/${unit##*/}" || fail "the unit was not installed"
grep -qx "enable --quiet ${unit##*/}" /tmp/systemctl || fail "the unit was not enabled: $(cat /tmp/systemctl)"
: >/tmp/systemctl
expect "0 3" "$script"
! grep -q daemon-reload /tmp/systemctl || fail "a second run installed the unit again"
rm -r /run/systemd/system

HERD_HOST=elsewhere expect 2 "$script"
