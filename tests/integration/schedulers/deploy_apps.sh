#!/usr/bin/env bash
# Tests how `herdc deploy` provisions agents, launches apps and asks for confirmation. The scripts are real.
# The agents are virtual hosts with fakes for systemd and apt, ssh enters their namespaces, and Marathon is a fake.
# shellcheck disable=SC2029 # the commands for ssh are meant to be expanded here
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require python3 ip nsenter curl jq
isolate "$@"

mkdir -p "$WORK"/{bin,tools,project}
for tool in systemctl apt-get apt-mark dpkg-query curl; do ln -s "$fakes/system_tools.sh" "$WORK/tools/$tool"; done
for tool in update-grub mesos-slave; do ln -s /bin/true "$WORK/tools/$tool"; done
cat >"$WORK/bin/ssh" <<END
#!/bin/bash
host=\${*: -2:1}
[[ -e $WORK/\$host/pid ]] || exit 255
exec nsenter --target "\$(<$WORK/\$host/pid)" --all env -i \
  PATH=$WORK/tools:/usr/sbin:/usr/bin:/sbin:/bin STATE=$WORK/\$host sh -c "\${*: -1}"
END
chmod +x "$WORK/bin/ssh"
export PATH=$WORK/bin:$PATH HOME=$WORK

for number in 1 2 3; do
  host=cow$number
  mkdir "$WORK/$host"
  echo 'chrony 4.3' >"$WORK/$host/installed"
  # The tmpfs hides cgroup v2, which this Mesos cannot use.
  "$harness/virtual_host.sh" --name "$host" --address "10.66.0.1$number/24" --work "$WORK" -- \
    sh -c "mount -t tmpfs tmpfs /sys/fs/cgroup && exec sleep 100$number" &
  until pgrep -xf "sleep 100$number" >"$WORK/$host/pid"; do kill -0 $! && sleep 0.1; done
done
"$WORK/bin/ssh" cow1 "$fakes/marathon.py 8080 127.0.0.1" &

cd "$WORK/project"
cp "$integration/schedulers/deploy_apps/cluster.herd" "$root/examples/factual/herd.lock" .
options=(
  --launch-host cow1 --launch-option={marathon,chronos}'=--marathon=http://127.0.0.1:8080'
  --provision-option=all={--monitor,0}
)

keys=''   # typed at the confirmation prompt
herdc() { # STATUS WORD...
  local status=0
  local -a terminal=()
  if [[ -n $keys ]]; then
    terminal=(timeout 300 "$integration/schedulers/deploy_apps/answer.py" "$keys")
  fi
  "${terminal[@]}" "$HERDC" "${@:2}" --limit cattle "${options[@]}" >"$WORK/out" 2>&1 </dev/null || status=$?
  [[ $status == "$1" ]] || fail "herdc ${*:2}: exit status $status, expected $1: $(<"$WORK/out")"
}
shows() { grep -qE -e "$1" "$WORK/out" || fail "the output lacks $1: $(<"$WORK/out")"; }
marathon_runs() { # COMMANDS
  local found
  found=$(ssh cow1 'curl -s 127.0.0.1:8080/v2/apps' |
    jq -r '[.apps[] | select(.instances != 0).cmd] | sort | join(", ")')
  [[ $found == "$1" ]] || fail "Marathon runs \"$found\", expected \"$1\": $(<"$WORK/out")"
}
has_flag() { grep -qzxF -e "$2" "$WORK/$1/agent"; } # HOST FLAG

log "the first deployment provisions the agents and launches the apps"
herdc 1 status
shows '^cow1 +one +unknown +- +not launched'
keys=$'y\r' herdc 0 deploy
for host in cow{1..3}; do
  has_flag "$host" --gc_disk_headroom=0.1 || fail "$host was not provisioned: $(<"$WORK/out")"
done
marathon_runs 'sleep 1001, sleep 2001'

log "the second one changes nothing"
herdc 0 deploy --yes
shows '^No changes'
herdc 0 status
shows '^cow3 +cattle +running +- +none'
shows '^cow1 +/two +2 of 2 running +- +none'

log "a new number of instances is applied"
sed -i '/^app two/s/instances = 2/instances = 5/' cluster.herd
herdc 0 deploy --yes
[[ $(ssh cow1 'curl -s 127.0.0.1:8080/v2/apps/two' | jq .app.instances) == 5 ]] ||
  fail "the app was not scaled: $(<"$WORK/out")"

log "a declined or interrupted deployment changes nothing, and --only selects an app"
sed -i 's/sleep \(.\)001/sleep \1002/' cluster.herd
keys=$'n\r' herdc 1 deploy
shows 'No host was changed'
keys=$'\003' herdc 130 deploy
shows 'No host was changed'
herdc 0 deploy --yes --only two
marathon_runs 'sleep 1001, sleep 2002'
herdc 1 status
shows '^cow1 +/one +2 of 2 running +- +cmd: '

log "an undeclared app is removed only with --prune"
sed -i '/^app two/d' cluster.herd
herdc 0 deploy --yes
shows 'two on marathon is no longer declared'
marathon_runs 'sleep 1002, sleep 2002'
herdc 0 deploy --yes --prune
marathon_runs 'sleep 1002'

log "--prune keeps an undeclared app that has a persistent volume"
jq -n '{apps: {"/db": {id: "/db", cmd: "exec db", labels: {"org.herdc.cluster": "farm"},
  container: {type: "MESOS", volumes: [{containerPath: "data", mode: "RW", persistent: {size: 100}}]}}}}' |
  ssh cow1 'curl -fsS -o /dev/null -d @- 127.0.0.1:8080/_control'
herdc 0 deploy --yes --prune
shows '/db on marathon is no longer declared, but has persistent volumes'
marathon_runs 'exec db, sleep 1002'
herdc 0 deploy --yes --prune --launch-option marathon=--destroy=/db
marathon_runs 'sleep 1002'

log "secrets reach the agents that need them, and no other"
readonly private=/var/lib/herd/agent
holds() { # HOST PATH TEXT
  [[ $(ssh "$1" "cat $private/$2 2>/dev/null") == "$3" ]] || fail "$2 on $1 is not \"$3\": $(<"$WORK/out")"
}
restarts() { grep -c '^start mesos-' "$WORK/cow1/calls"; }
cp cluster.herd without-secrets
sed -i 's/^  ssh {.*/&\n  secrets = [login]\n  env { ULIMIT = "-n 1024", LOGIN = login }/' cluster.herd
cat "$integration/schedulers/deploy_apps/secrets.herd" >>cluster.herd
export LOGIN=$'agent \'$(id)\nlogin' TOKEN='first "token"'
herdc 0 deploy --yes
for host in cow{1..3}; do holds "$host" secrets/login "$LOGIN"; done
[[ $(ssh cow1 'bash -c ". /etc/default/mesos-slave && printenv LOGIN ULIMIT"') == "$LOGIN"$'\n-n 1024' ]] ||
  fail "the agent lacks its variables"
holds cow2 apps/vault/secrets/token "$TOKEN"
holds cow2 apps/vault/environment "TOKEN=$TOKEN"
holds cow1 apps/vault/secrets/token ''
! grep -rqF first "$WORK/out" generated/farm/marathon/vault.json || fail "the value was printed"
herdc 0 status

log "a new value restarts only its app, also with --only"
before=$(restarts)
ssh cow1 'curl -s 127.0.0.1:8080/_requests' >/dev/null
TOKEN=second LOGIN='' herdc 0 deploy --yes --only vault
holds cow2 apps/vault/environment TOKEN=second
changes=$(ssh cow1 'curl -s 127.0.0.1:8080/_requests' |
  jq -r '.[] | select(.method != "GET").path | select(contains("herdc-records") | not)') || true
[[ $changes == '/v2/apps/vault/restart?force=false' ]] || fail "the app was not restarted: $(<"$WORK/out")"
export TOKEN=second
herdc 0 deploy --yes
shows '^No changes'
TOKEN=$'two\nlines' herdc 1 deploy --yes
shows 'not a single line'
[[ $(restarts) == "$before" ]] || fail "the agent was restarted for the secret of an app"

log "an agent that fails with a new secret gets the previous one back"
echo --gc_disk_headroom=0.1 >"$WORK/cow1/dies"
LOGIN=wrong herdc 1 deploy --yes
shows 'rolled back to the previous secrets'
holds cow1 secrets/login "$LOGIN"
rm "$WORK/cow1/dies"

log "the secrets of an undeclared app are removed with --prune"
mv without-secrets cluster.herd
herdc 0 deploy --yes
holds cow2 secrets/login ''
holds cow2 apps/vault/secrets/token second
herdc 0 deploy --yes --prune
[[ -z $(ssh cow2 "find $private -type f") ]] || fail "secrets are left on cow2"

log "an app without a pin is skipped, and the others are deployed"
echo 'app cache { image = "registry.invalid/cache:1", cpus = 0.1, memory = 64MiB, allow HERD7001 because "offline" }
app three { cmd = "sleep 3001", cpus = 0.1, memory = 64MiB }' >>cluster.herd
sed -i 's/^cluster farm { /&trusted_publishers = ["registry.invalid"], /' cluster.herd
herdc 0 deploy --yes
shows '^  cache: needs image registry.invalid/cache:1'
marathon_runs 'sleep 1002, sleep 3001'
sed -i '/^app cache/d; /^app three/d' cluster.herd
herdc 0 deploy --yes --prune

log "jobs are deployed to Chronos after the apps, and removed only with --prune"
ssh cow1 "$fakes/chronos.py 4400" >/dev/null &
ssh cow1 'curl -s 127.0.0.1:8080/_control -d @-' <<<'{"tasks": [{"host": "127.0.0.1", "ports": [4400]}]}' >/dev/null
chronos_saw() {
  [[ $(ssh cow1 'curl -s 127.0.0.1:4400/_log' | jq -r 'join(", ")') == "$1" ]] ||
    fail "Chronos did not see \"$1\": $(<"$WORK/out")"
}
cat "$integration/schedulers/deploy_apps/jobs.herd" >>cluster.herd
herdc 0 deploy --yes
chronos_saw 'POST report, POST mail'
herdc 0 deploy --yes
shows '^No changes'
herdc 0 status
shows '^cow1 +report +scheduled +- +chronos +none'
shows '^cow1 +report +- +- +[0-9-]+T03:00:00 UTC$'
sed -i '/^job mail/d; s/0 3 \*/0 4 */' cluster.herd
herdc 0 deploy --yes --only report
chronos_saw 'POST report'
herdc 0 deploy --yes --prune
chronos_saw 'DELETE mail'

log "nothing is launched until an agent of the pool has received its change"
cp cluster.herd "$WORK/before.herd"
sed -i 's/gc_disk_headroom = 0.1/&, resources = "cpus:1"/; s/sleep 1002/sleep 1004/' cluster.herd
herdc 1 deploy --yes
shows "no agent of cattle has received its change.* .--limit '!cattle'"
shows 'drain this agent'
marathon_runs 'exec chronos, sleep 1002'
with_one_drained=(deploy --yes --provision-option=cow2=--drained)
herdc 1 "${with_one_drained[@]}" # the other two still differ from the source
marathon_runs 'exec chronos, sleep 1004'
cp "$WORK/before.herd" cluster.herd
herdc 0 "${with_one_drained[@]}"

log "a failing agent is rolled back, and stops the later batches and the apps"
sed -i 's/gc_disk_headroom = 0.1/gc_disk_headroom = 0.2/; s/sleep 1002/sleep 1003/' cluster.herd
echo --gc_disk_headroom=0.2 >"$WORK/cow2/dies"
herdc 1 deploy --yes
shows 'cow2: cattle: provision failed'
has_flag cow1 --gc_disk_headroom=0.2 || fail "cow1 was not updated: $(<"$WORK/out")"
for host in cow2 cow3; do
  has_flag "$host" --gc_disk_headroom=0.1 || fail "$host has the new flags: $(<"$WORK/out")"
done
marathon_runs 'exec chronos, sleep 1002'
log passed
