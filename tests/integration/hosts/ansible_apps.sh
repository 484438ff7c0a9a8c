#!/usr/bin/env bash
# Tests how the playbook provisions agents and launches apps. Ansible and the scripts are real. The agents are virtual
# hosts with fakes for systemd and apt, ssh enters their namespaces, and Marathon is a fake.
# shellcheck disable=SC2029 # the commands for ssh are meant to be expanded here
set -euo pipefail
# shellcheck source=tests/harness/sandbox.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../harness/sandbox.sh"

require_herdc
require ansible-playbook python3 ip nsenter curl jq
isolate "$@"

mkdir -p "$WORK"/{bin,tools,project}
for tool in systemctl apt-get apt-mark dpkg-query curl; do ln -s "$fakes/system_tools.sh" "$WORK/tools/$tool"; done
for tool in update-grub mesos-slave; do ln -s /bin/true "$WORK/tools/$tool"; done
cat >"$WORK/bin/ssh" <<END
#!/bin/bash
host=\${*: -2:1}
[[ -e $WORK/\$host/pid ]] || exit 255
if [[ \${*: -1} == *python3* ]]; then exec < <(tee -a "$WORK/\$host/modules"); fi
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
    sh -c "mount -t tmpfs tmpfs /sys/fs/cgroup && exec sleep 200$number" &
  until pgrep -xf "sleep 200$number" >"$WORK/$host/pid"; do kill -0 $! && sleep 0.1; done
done
"$WORK/bin/ssh" cow1 "$fakes/marathon.py 8080 127.0.0.1" &

cd "$WORK/project"
cp "$integration/schedulers/deploy_apps/cluster.herd" "$root/examples/factual/herd.lock" .
cat "$integration/schedulers/deploy_apps/secrets.herd" >>cluster.herd
sed -i '/^secret login/d' cluster.herd
cat >variables.yml <<'END'
ansible_ssh_transfer_method: piped
herd_launch_host: cow1
herd_launch_options: { marathon: ["--marathon=http://127.0.0.1:8080"] }
herd_provision_options: { cow1: [--monitor, "0"], cow2: [--monitor, "0"], cow3: [--monitor, "0"] }
END
echo password >password
export ANSIBLE_CONFIG=generated/farm/ansible/ansible.cfg ANSIBLE_VAULT_PASSWORD_FILE=password

set_token() {
  {
    echo herd_secrets: && ansible-vault encrypt_string --name token "$1" </dev/null 2>/dev/null | sed 's/^/  /'
  } >secrets.yml
}
play() { # STATUS OPTION...
  local status=0
  "$HERDC" build >"$WORK/out" 2>&1 || fail "$(<"$WORK/out")"
  ansible-playbook generated/farm/ansible/site.yml --limit herd_cattle -e @variables.yml -e @secrets.yml \
    "${@:2}" >"$WORK/out" 2>&1 </dev/null || status=$?
  [[ $status == "$1" ]] || fail "exit status $status, expected $1: $(<"$WORK/out")"
}
equals() { [[ $2 == "$3" ]] || fail "$1: \"$3\", expected \"$2\": $(<"$WORK/out")"; } # LABEL EXPECTED FOUND
marathon() { ssh cow1 "curl -s 127.0.0.1:8080/$1" | jq -r "$2"; }                     # PATH FILTER
instances() { marathon v2/apps '[.apps | sort_by(.id)[] | .instances | select(. > 0)] | join(" ")'; }
headrooms() { sed -zn 's/^--gc_disk_headroom=//p' "$WORK"/cow{1..3}/agent | xargs -0; }
token_on() { ssh "$1" 'cat /var/lib/herd/agent/apps/vault/secrets/token 2>/dev/null'; }

log "the first run provisions the agents and launches the apps"
set_token '{{ 6 * 7 }}'
play 0
equals "the agents" "0.1 0.1 0.1" "$(headrooms)"
equals "the apps" "2 2 1" "$(instances)"
equals "the secret" '{{ 6 * 7 }}' "$(token_on cow2)"
equals "the hosts that received it" "cow2 cow3" \
  "$(grep -lF "$(printf %s '{{ 6 * 7 }}' | base64)" "$WORK"/cow?/modules | grep -o 'cow[0-9]' | xargs)"

log "the second one changes nothing"
play 0
equals "the unchanged hosts" 3 "$(grep -c ' changed=0 ' "$WORK/out")"

log "a new secret restarts only its app"
marathon _requests . >/dev/null
set_token second
play 0
equals "the requests" '/v2/apps/vault/restart?force=false' \
  "$(marathon _requests '.[] | select(.method == "POST") | .path')"

log "a removed app goes, unless the checkout may be outdated"
cp cluster.herd "$WORK/all-apps.herd"
sed -i '/^app two/d' cluster.herd
play 2
grep -q 'two on marathon is no longer declared, but was not removed' "$WORK/out" || fail "$(<"$WORK/out")"
equals "the apps" "2 2 1" "$(instances)"
sed -i 's/^cluster farm { /&check_ancestry = false, /' cluster.herd
play 0
equals "the apps" "2 1" "$(instances)"
cp "$WORK/all-apps.herd" cluster.herd
play 0

log "an added attribute needs no drain, but a changed one keeps the apps from being launched"
sed -i 's/^  ssh {.*/&\n  attributes { zone = "a" }/' cluster.herd
play 0
grep -qz '^--attributes=zone:a;' "$WORK/cow3/agent" || fail "the agent lacks the attribute: $(<"$WORK/out")"
cp cluster.herd "$WORK/zone-a.herd"
sed -i 's/zone = "a"/zone = "b"/; s/instances = 2/instances = 4/' cluster.herd
play 2
grep -qF -e "--limit '!herd_cattle'" "$WORK/out" || fail "the run has another failure: $(<"$WORK/out")"
grep -q 'drain this agent' "$WORK/out" || fail "the manual step is not shown: $(<"$WORK/out")"
equals "the apps" "2 2 1" "$(instances)"
cp "$WORK/zone-a.herd" cluster.herd

log "a failing agent stops the later ones and the apps"
sed -i 's/gc_disk_headroom = 0.1/gc_disk_headroom = 0.2/; s/instances = 2/instances = 3/' cluster.herd
echo --gc_disk_headroom=0.2 >"$WORK/cow2/dies"
play 2
equals "the agents" "0.2 0.1 0.1" "$(headrooms)"
equals "the apps" "2 2 1" "$(instances)"
rm "$WORK/cow2/dies"

log "a host that is reached under another name is refused"
cp "$WORK/cow3/pid" "$WORK/pid" && cp "$WORK/cow2/pid" "$WORK/cow3/pid"
play 2
grep -q 'herd_take_over=cow3' "$WORK/out" || fail "$(<"$WORK/out")"
mv "$WORK/pid" "$WORK/cow3/pid"

log "herd_take_over claims a renamed host, whose agent is out of date until it is drained"
sed -i 's/"cow\[1..3\]"/["cow1", "cow2", "cow4"]/' cluster.herd
ln -s cow3 "$WORK/cow4"
play 2 -e herd_take_over=cow4
grep -q 'cow4: cattle: it differs from the source' "$WORK/out" || fail "the run has another failure: $(<"$WORK/out")"
grep -q 'drain this agent' "$WORK/out" || fail "the agent would register under another name: $(<"$WORK/out")"
equals "the agents" "0.2 0.2 0.1" "$(headrooms)"
equals "the apps" "3 3 1" "$(instances)"
log passed
