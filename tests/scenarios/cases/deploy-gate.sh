# The playbook's built-in gate of an ensemble without a gate program; light/gate tests that of herdc. Files say which
# member is sick, and which is the leader.
require ansible-playbook
start_machines
rm -r "${source:?}"/{web,web.vault,generated}
cat >"$source/cluster.herd" <<END
cluster e2e { debian_tag = "${base_tags[0]}" }
machines ops { hosts = "ops[100..120 step 10]", address = "$network.\\(host.number)", ssh { user = "admin" } }
image tools { base = std.debian.base, steps = [{ run = "true" }] }
volume state { host_path = "/srv/state", transient = true }
service member {
  image = tools, on = ops, memory = 64MiB, cpus = 1, init = true, args = ["sleep", "infinity"]
  env { VERSION = "v1" }
  mounts { "/state" = state }
  health { command = ["test", "!", "-e", "/state/sick"], interval = 1s, retries = 1, start_period = 0s }
  ensemble {}
  leader_check = ["test", "-e", "/state/leader"]
}
END
playbook=(
  env ANSIBLE_CONFIG=generated/e2e/ansible/ansible.cfg ansible-playbook generated/e2e/ansible/site.yml -e herd_wait=6
)
is_sick() { [[ $(on "$1" docker inspect --format '{{.State.Health.Status}}' member) == unhealthy ]]; }
updated_last() { instances member | sort -k 4 | tail -n 1 | cut -d ' ' -f 1; }

deploy --build-network host
on ops100 touch /srv/state/leader
change cluster.herd '"v1"' '"v2"'
compile

log "no member is updated while another is unhealthy"
before=$(instances member)
on ops120 touch /srv/state/sick
wait_for 20 "the sick member" is_sick ops120
refused --status 2 'the member on ops120' "${playbook[@]}" --limit ops110
assert_equal "the containers" "$before" "$(instances member)"

log "the leader is updated last"
on ops120 rm /srv/state/sick
wait_for 20 "the member to recover" eval '! is_sick ops120'
expect 0 workstation "${playbook[@]}"
for host in "${machines[@]}"; do
  assert_equal "the version on $host" v2 "$(on "$host" docker exec member printenv VERSION)"
done
assert_equal "the member that was updated last" ops100 "$(updated_last)"
