#!/usr/bin/env bash
# Locks, builds and starts the real ClusterD, Marathon and Chronos on this machine, and runs an app and a job through
# the proxy. It needs internet access, so it is not part of the test suite.
#
#   sudo HERDC=build/release/herdc tests/online/run.sh --disposable-machine
#
# Use a new Debian 12 virtual machine (amd64, systemd, 4 CPUs, 8 GiB) on a private network. The script installs Docker
# and a Mesos agent, leaves everything running, and opens ports on which anyone can run commands as root.
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../harness/sandbox.sh"

[[ ${1-} == --disposable-machine ]] ||
  fail "this script changes the machine; read its header, then pass --disposable-machine"
((EUID == 0)) || fail "run this script as root"
require_herdc
HERDC=$(realpath "$HERDC")
WORK=/srv/online/project
tree=$WORK/generated/online

diagnose() {
  local name
  for name in masters marathon edge; do docker logs --tail 30 "$name" || true; done
  journalctl --no-pager --lines 30 --identifier mesos-agent || true
}
trap '(($? == 0)) || diagnose >&2' EXIT

log "install the tools"
apt-get update
DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends apparmor ca-certificates curl \
  docker.io iproute2 jq skopeo
address=$(ip -json route get 192.0.2.1 | jq -r '.[0].prefsrc')

log "pin and build the images"
mkdir -p "$WORK"
cd "$WORK"
sed "s/\"10\.0\.0\.1\"/\"$address\"/" "$root/tests/online/cluster.herd" >cluster.herd
"$HERDC" lock --allow-unsigned aventer-mesos # the known copies of its key have expired
"$HERDC" build
"$tree/images/build.sh"
"$HERDC" lock --built
"$HERDC" build

log "start the core services and the agent"
# Status 3 is a manual step, such as a reboot for swap accounting, which this test does not need.
HERD_HOST=core1 "$tree/machines/core/prepare.sh" || (($? == 3))
HERD_HOST=core1 "$tree/core/core-up.sh"
HERD_HOST=cow1 "$tree/slaves/cattle/provision.sh"

through_proxy() { # NAME PATH
  curl --silent --fail --max-time 10 --header "Host: $1.online.test" "${@:3}" "http://$address$2"
}
answers() { # NAME PATH CONDITION
  through_proxy "$1" "$2" | jq --exit-status --slurp "length == 1 and (.[0] | $3)"
}
wait_for 120 "the agent to register" answers mesos /master/state '.activated_slaves == 1'

log "run an app"
"$tree/marathon/launch.sh"
wait_for 60 "the app's page" through_proxy www /
"$tree/marathon/launch.sh" --status

log "run a job"
wait_for 120 "Chronos" through_proxy chronos /v1/scheduler/jobs
"$tree/chronos/launch.sh"
through_proxy chronos /v1/scheduler/job/hello --request PUT
wait_for 180 "the job to succeed" answers chronos /v1/scheduler/jobs 'any(.[]; .name == "hello" and .successCount > 0)'
[[ $("$tree/chronos/launch.sh") == *'hello: keep'* ]] || fail "a second launch changed the job"
"$tree/chronos/launch.sh" --status

log "passed with these pins:"
jq '{bases, debs}' herd.lock
