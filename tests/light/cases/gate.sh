# The built-in gate of an ensemble without a gate program. Files say which member is sick, and which is the leader.
start_light_hosts ops100 ops110 ops120
declare_in_project <<'END'
volume state { host_path = "/srv/state", transient = true }

service member from small {
  on          = ops
  replication = "replicated"
  env { VERSION = "v1" }
  mounts { "/state" = state }
  health { command = ["test", "!", "-e", "/state/sick"], interval = 1s, retries = 1, start_period = 0s }
  ensemble {}
  leader_check = ["test", "-e", "/state/leader"]
}

service second from small {
  on          = ops
  after       = [member]
  replication = "replicated"
  env { VERSION = "old" }
  health { command = ["true"], interval = 1s, start_period = 0s }
  ensemble {}
}
END
is_sick() { [[ $(on "$1" docker inspect --format '{{.State.Health.Status}}' member) == unhealthy ]]; }
version_on() { on "$1" docker exec member cat /www/index.html; }

deploy
on ops100 touch /srv/state/leader

log "no member is updated while another is unhealthy"
change cluster.herd '"v1"' '"v2"'
before=$(instances member)
on ops120 touch /srv/state/sick
wait_for 20 "the sick member" is_sick ops120
refused 'the member on ops120' herdc deploy --yes --wait 6 --limit ops110
assert_equal "the containers" "$before" "$(instances member)"

log "the leader is updated last"
on ops120 rm /srv/state/sick
wait_for 20 "the member to recover" eval '! is_sick ops120'
deploy
for host in "${machines[@]}"; do
  assert_equal "the version on $host" v2 "$(version_on "$host")"
done
assert_equal "the member that was updated last" ops100 "$(instances member | sort -k 4 | tail -n 1 | cut -d ' ' -f 1)"

log "a repair is not blocked, although no member is healthy until two have received it"
for host in "${machines[@]}"; do
  on "$host" touch /srv/state/sick
  wait_for 20 "the sick member" is_sick "$host"
done
change cluster.herd '"v2"' '"repaired"'
start_deployment --wait 15
has_repair() { [[ $(version_on "$1") == repaired ]]; }
wait_for 60 "the second repaired member" has_repair ops110
has_repair ops100 || fail "the first member was rolled back"
for host in "${machines[@]}"; do
  on "$host" rm /srv/state/sick
done
wait "$deployment" || fail "the repair has failed: $(tail -n 30 "$WORK/deployment.log")"
for host in "${machines[@]}"; do
  has_repair "$host" || fail "$host has not been repaired"
done

log "a member that is permanently lost"
power_off ops120
change cluster.herd '"repaired"' '"v3"'
change cluster.herd '"old"' '"new"'
refused --skip-gate=member herdc deploy --yes --wait 2 --limit ops110

log "the hint of one gate does not open another"
before=$(on ops110 docker inspect --format '{{.Id}}' second)
refused --skip-gate=second herdc deploy --yes --wait 15 --limit ops110 --skip-gate=member
assert_equal "the other service" "$before" "$(on ops110 docker inspect --format '{{.Id}}' second)"
deploy --limit ops110 --skip-gate=second
assert_equal "the version on ops110" v3 "$(version_on ops110)"
