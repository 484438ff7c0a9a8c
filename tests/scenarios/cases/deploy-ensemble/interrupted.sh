# A rolling update of the ensemble is interrupted at five points and run again each time, while writes continue.
start_writer
first_leader=$(leader)

has_ended() { ! kill -0 "$deployment"; }

# interrupt SIGNAL|link CONDITION…: starts a deployment, and interrupts it as soon as CONDITION holds. Every member must
# then come back without another deployment.
interrupt() {
  log "interrupt: $*"
  start_deployment
  wait_for 180 "${*:2}" "${@:2}"
  if [[ $1 == link ]]; then disconnect workstation; else send "$1"; fi
  wait_for 180 "the deployment to end" has_ended
  connect workstation
  sed 's/^/          | /' "$WORK/deployment.log"
  if wait "$deployment"; then fail "the interrupted deployment succeeded"; fi
  wait_for 120 "the ensemble" all_members_serve
}

release() { on ops100 readlink /var/lib/herd/tree/e2e; }
first_release=$(release)
shows_changes() { grep -q zookeeper "$WORK/deployment.log"; }
has_new_files() { [[ $(release) != "$first_release" ]]; }

# Prints the addresses of the members that have stopped, in that order.
stopped() { awk '$3 == "-" && !seen[$2]++ { print $2 }' "$WORK/monitor/members"; }
have_stopped() { (($(stopped | wc -l) >= $1)); }

change cluster.herd 512MiB 640MiB
interrupt KILL shows_changes
interrupt KILL has_new_files
interrupt INT have_stopped 1
interrupt link have_stopped 2
grep -q "the connection was lost" "$WORK/deployment.log" || fail "the lost connection is not reported"
interrupt KILL have_stopped 3
deploy
for host in "${machines[@]}"; do
  assert_equal "the memory on $host" $((640 << 20)) \
    "$(on "$host" docker inspect --format '{{.HostConfig.Memory}}' zookeeper)"
done
assert_equal "the member that was updated last" "$(address_of "$first_leader")" "$(stopped | tail -n 1)"
expect 0 workstation herdc status
assert_no_data_loss --min-members 2
