#!/usr/bin/env bash
# Runs one step of mesos_first_boot.sh on a blank virtual host. Usage: machine.sh STEP WORK
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../harness/sandbox.sh"
step=$1 WORK=$2
readonly factual=$root/examples/factual/cluster.herd work_dir=/disk/ssd/mesos-slave-workdir
readonly avoided='apps with secrets or files avoid this agent'
readonly remove_apps='/^app web/,/^}/d; /^app postgis/,/^}/d; /route "web/d'
readonly set_equal_policy='/^  flags {/a reconfiguration_policy = "equal"'
export STATE=/tmp/state PATH=/tmp/bin:/usr/sbin:/usr/bin:/sbin:/bin

set_up_host() {
  local tool
  mkdir -p "$STATE" /tmp/bin /run/systemd/system "$WORK/$step"
  for tool in systemctl apt-get apt-mark dpkg-query curl; do ln -s "$fakes/system_tools.sh" "/tmp/bin/$tool"; done
  printf '%s\n' ID=debian VERSION_CODENAME=bookworm >/etc/os-release # the release of the agents' package
  ln -s "$WORK/herdc" /tmp/bin/
  # shellcheck disable=SC2016 # the stub expands it
  printf '%s\n' '#!/bin/bash' 'exec sh -c "${*: -1}"' >/tmp/bin/ssh
  chmod +x /tmp/bin/ssh
  mount -t tmpfs tmpfs /sys/fs/cgroup
  touch /sys/fs/cgroup/cgroup.controllers
  cd "$WORK/$step"
  cp ../herd.lock .
  serve 127.0.0.1 8000
}

serve() { # ADDRESS PORT
  python3 -m http.server --bind "$1" --directory "$WORK" "$2" &>/dev/null &
  wait_for 60 "the server at $1:$2" curl --silent "http://$1:$2/"
}

# exits STATUS COMMAND…: keeps the output in /tmp/out.
exits() {
  local status=0
  "${@:2}" >/tmp/out 2>&1 </dev/null || status=$?
  [[ $status == "$1" ]] || fail "$step: ${*:2}: exit status $status, expected $1: $(</tmp/out)"
}

shows() { grep -qF -e "$1" /tmp/out || fail "$step: the output lacks $1: $(</tmp/out)"; }

compile() { # FILE [SED_SCRIPT]
  sed "${2-}" "$1" >cluster.herd
  exits 0 herdc build
}

# first_boot [SCRIPT]: runs what the installer and the installed unit run.
first_boot() {
  local -a trees=(generated/*/)
  local script=${1:-$PWD/${trees[0]}pxe/install/first_boot.sh}
  exits 0 bash "$script" fetch cow00001 cattle "http://127.0.0.1:8000/$step/${trees[0]%/}"
  exits 0 bash "$script" deploy cow00001 cattle
}

provision() { generated/factual-mesosphere/slaves/cattle/provision.sh --monitor 0 "$@"; }
flag() { tr '\0' '\n' <"$STATE/agent" | sed -n "s/^--$1=//p"; }
starts() { grep -c '^start mesos-agent' "$STATE/calls" || true; }

joins() {
  compile "$factual"
  first_boot
  [[ $(starts) == 1 ]] || fail "the agent has not joined: $(</tmp/out)"
  assert_equal "the attributes" '' "$(flag attributes)"
  assert_equal "the apps that avoid it" '/postgis /web' \
    "$(jq -r 'select(any(.constraints[]?; . == ["herd_deployed", "LIKE", "true"])).id' generated/*/marathon/*.json |
      xargs)"
  herdc status --limit cow00001 >/tmp/out 2>&1 && fail "the status is in sync: $(</tmp/out)"
  shows "$avoided"

  log "a run without the secrets of all apps does not add the attribute"
  exits 2 provision
  shows 'has not been delivered'
  exits 2 provision --app web
  shows "$avoided"

  log "a run with those secrets adds it without a drain"
  mkdir -p "$work_dir/meta/slaves/S0"
  ln -s S0 "$work_dir/meta/slaves/latest"
  mkdir /tmp/secrets
  echo key | tee /tmp/secrets/deploy-key >/tmp/secrets/postgis-password
  HERD_SECRETS=/tmp/secrets exits 0 provision
  assert_equal "the flags" 'herd_deployed:true additive' "$(flag attributes) $(flag reconfiguration_policy)"
  assert_equal "the secret" key "$(</var/lib/herd/agent/apps/web/secrets/deploy-key)"
  assert_equal "the checkpoint" S0 "$(readlink "$work_dir/meta/slaves/latest")"
  exits 0 provision --status

  log "only a drained agent loses it"
  exits 0 provision --join
  compile "$factual" "$remove_apps"
  exits 0 provision --prune
  compile "$factual" "$remove_apps; $set_equal_policy"
  exits 3 provision
  shows 'a running agent cannot change attributes'
  assert_equal "the starts of the agent" 2 "$(starts)"
}

# assert_waits REASON
assert_waits() {
  first_boot
  shows "cattle is incomplete: $1"
  assert_equal "the starts of the agent" 0 "$(starts)"
}

own_secret() {
  compile "$factual" '/^cluster /a login "registry.example.com:5000" { username = "ci", password = config-key }'
  assert_waits 'the agent needs the secret config-key'
}

equal_policy() {
  compile "$factual" "$set_equal_policy"
  assert_waits 'postgis needs the secret postgis-password'
}

kept_volumes() {
  compile "$factual"
  mkdir -p "$work_dir/volumes/roles/marathon/postgis"
  assert_waits 'postgis needs the secret postgis-password'
}

# Docker is not running, so a service that may start gets as far as pulling its image.
services() {
  local starts='its image is not available from a registry'
  local has_data='its data may need to be moved or restored first'
  local lacks_peers='too few of its other hosts respond, so it may have no data to copy'
  ip address add 10.0.1.2/16 dev herd0
  ip address add 10.0.1.3/16 dev herd0
  serve 0.0.0.0 7001
  serve 10.0.1.2 7002
  compile "$integration/schedulers/mesos_first_boot/services.herd"
  first_boot "$root/runtime/installer/first_boot.sh"
  assert_equal "the services" "alone: $lacks_peers
database: $has_data
majority: $starts
minority: $lacks_peers
moved: $has_data
reader: $has_data
web2: $starts
web10: $starts
client: $starts" "$(sed -n 's/ is incomplete//p' /tmp/out)"
}

set_up_host
"$step"
log "$step"
