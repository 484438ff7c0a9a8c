# ansible-playbook alone takes blank servers to a running cluster, updates it under load without leaking a secret, and
# refuses harmful changes. herdc only compiles, as it would before a commit.
require strace ansible-playbook
start_machines
# Only the workstation has the web image, so it arrives as a bundle.
change cluster.herd $'proxy edge {\n  on = ops' $'proxy edge {\n  on = ["ops100", "ops110"]'
cat >>"$source/cluster.herd" <<END

volume runs { host_path = "/srv/runs" }
job migrate {
  image  = web-image
  on     = "ops110"
  before = [web]
  args   = ["sh", "-c", "echo ran >>/runs/migrate"]
  mounts { "/runs" = runs }
}

secret settings { from_env = "SETTINGS" }
service worker {
  image   = web-image
  on      = "ops110"
  memory  = 64MiB
  cpus    = 1
  ready   = 1s
  secrets = [settings]
  env {
$("$harness/python/values.py" write)
  }
}
END
change cluster.herd 'replication = "stateless"' 'replication = "replicated"' # the job writes to a volume
printf '{"only-for-the-worker":  1}\n\n' >"$home/settings"
cat >"$source/secrets.yml" <<'END'
herd_secrets:
  from-env: "{{ lookup('env', 'TOKEN') | string }}"
  from-vault: "{{ lookup('file', '/srv/herd/web.vault', rstrip=false) | string }}"
  from-command: "{{ lookup('file', '/root/from-command', rstrip=false) | string }}"
  settings: "{{ lookup('file', '/root/settings', rstrip=false) | string }}"
END
cat >"$source/own.yml" <<'END'
- import_playbook: generated/e2e/ansible/site.yml
- hosts: herd_ops
  gather_facts: false
  tasks:
    - debug: { msg: "own task on {{ inventory_hostname }}" }
END
playbook=(
  env ANSIBLE_CONFIG=generated/e2e/ansible/ansible.cfg ansible-playbook generated/e2e/ansible/site.yml -e @secrets.yml
)
own_playbook=(ansible-playbook -i generated/e2e/ansible/inventory.yml own.yml -e @secrets.yml) # without ansible.cfg

build() {
  on workstation herdc build --images --build-network host >"$WORK/images.log" 2>&1 ||
    fail "$(tail -n 30 "$WORK/images.log")"
}

assert_cleaned_up() {
  for host in "${machines[@]}"; do
    assert_empty "the lock and the files on $host" \
      on "$host" find /run -maxdepth 2 -name 'herd-ansible.*' -o -name '*.deployment'
  done
}

assert_delivered() {
  for name in from-env from-vault from-command; do
    on ops120 docker exec web cat "/run/secrets/$name" | cmp - "$home/$name" || fail "the secret $name has changed"
  done
  on ops110 docker exec worker cat /run/secrets/settings | cmp - "$home/settings" || fail "the JSON secret has changed"
}

log "blank servers"
build
expect 1 ops100 test -e /usr/bin/python3
before=$(snapshot)
refused --status 2 "no string for the secret from-env" "${playbook[@]}" -e '{"herd_secrets": {}}'
expect 0 workstation "${playbook[@]}" --check
assert_equal "a server after a dry run" "$before" "$(snapshot)"
expect 0 workstation "${playbook[@]}"
all_members_serve || fail "a member of the ensemble does not serve"
for host in ops100 ops110; do assert_equal "the page on $host" v1 "$(page "$host")"; done
assert_delivered
on ops110 docker exec worker env --null | "$harness/python/values.py" check || fail "a string has changed"

log "a second run, from the user's playbook"
before=$(snapshot)
expect 0 workstation "${own_playbook[@]}"
assert_output "own task on ops120"
for host in "${machines[@]}"; do assert_matches "^$host +: ok=[0-9]+ +changed=0 +unreachable=0 +failed=0 "; done
assert_equal "the migrations" ran "$(on ops110 cat /srv/runs/migrate)"
expect 0 workstation env SETTINGS="$(<"$home/settings")"$'\n\n' herdc deploy --dry-run
assert_matches '^No changes'
commit first

log "refusals"
cp -r "$source" "$home/staging"
printf 'environment production {}\nenvironment staging {}\nallow HERD4208 because "a test"\n' \
  >>"$home/staging/cluster.herd"
expect 0 workstation herdc build --quiet --images --build-network host --env staging /root/staging/cluster.herd
refused --status 2 "belongs to cluster e2e" "${playbook[@]/generated\/e2e//root/staging/generated/e2e-staging}"
[[ $output != *"(item=None)"* ]] || fail "a foreign deployment sent its files"

refused --status 2 "migrate must succeed first" "${playbook[@]}" --limit ops120

echo 'touch /tampered' >>"$tree/core/worker.sh"
refused --status 2 "core/worker.sh differs from the manifest" "${own_playbook[@]}"
[[ $output != *"own task on"* ]] || fail "the user's playbook continued"
on workstation git checkout --quiet .

change cluster.herd /disk/ssd/data/zookeeper /disk/ssd/other/zookeeper
compile
refused --status 2 "herd_allow_data_change" "${playbook[@]}"
expect 0 workstation "${playbook[@]}" --check -e herd_allow_data_change=zookeeper-data
assert_matches '^changed: .*ops100: service zookeeper: replace'
on workstation git checkout --quiet .
assert_equal "a server after the refusals and a dry run" "$before" "$(snapshot)"
assert_cleaned_up

log "an update under load"
start_writer
load=()
for host in ops100 ops110; do
  start "client-$host" nsenter --net="$switch" "$harness/python/clients.py" browse "$requests" \
    "$(address_of "$host")" www.test.example.com
  load+=("$started")
done
before=$(instances zookeeper)
change web/server.pl "'v1'" "'v2'"
change cluster.herd 512MiB $'512MiB\n  env { ROUND = "2" }'
build
expect 0 workstation "${playbook[@]}"
assert_equal "the versions" "v2 v2 v2" "$(versions)"
assert_equal "the members that were not replaced" "" "$(instances zookeeper | grep -xF "$before")"
assert_no_data_loss --min-members 2
commit second

log "a broken version stops the rollout, and an excluded proxy is drained too"
before=$(instances web | tail -n 1)
change cluster.herd 'ports { http = 8080 }' \
  'ports { http = 8080 }, args = ["sh", "-c", "echo broken on purpose; exit 1"]'
compile
refused --status 2 "ops110 -> ops100" "${playbook[@]}" --limit '!ops100'
assert_equal "the versions after a broken one" "v2 v2 v2" "$(versions)"
assert_equal "the host after the failed one" "$before" "$(instances web | tail -n 1)"
assert_cleaned_up
on workstation git checkout --quiet .
kill "${load[@]}"
assert_no_failed_request
report "$(wc -l <"$requests") requests during an update and a failed update; none failed"

log "new secrets, with each command line on the workstation and on one server recorded"
for name in from-env from-vault from-command; do set_secret "$name"; done
trace=(strace --follow-forks --quiet=all --trace=execve --signal=none --string-limit=1000000)
start server-commands "${trace[@]}" \
  --attach="$(pgrep -d , --ns "${machine_pid[ops120]}" --nslist pid -x 'systemd|sshd|sshd-session')"
tracer=$started
on workstation "${trace[@]}" --seccomp-bpf --daemonize --output=/root/commands "${own_playbook[@]}" -vvvvvv \
  --diff >"$WORK/verbose.log" 2>&1 ||
  fail "the playbook failed: $(tail -n 30 "$WORK/verbose.log")"
stop "$tracer"
assert_delivered
assert_no_secret "Ansible's output" "SSH: EXEC" <"$WORK/verbose.log"
assert_no_secret "a command line on the workstation" '"ssh"' <"$home/commands"
assert_no_secret "a command line on the server" core/web.sh <"$WORK/server-commands.log"
on ops120 journalctl --output=export | assert_no_secret "the journal" COMMAND=
tar -C "$source" -c . | assert_no_secret "the project" from-vault
! grep AnsiballZ_herd_host "$WORK/server-commands.log" ||
  fail "the arguments of a module were written to the server's disk"
grep -qE 'ControlPath=.?"/root/.ansible/cp/[0-9a-f]{12}/' "$home/commands" ||
  fail "the group has no directory for its connections"
