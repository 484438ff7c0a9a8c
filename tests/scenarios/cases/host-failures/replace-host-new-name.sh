# The leader's host is lost and replaced by one with a different name, while writes continue. The remaining members
# cannot be replaced meanwhile, so they receive the new name while running.

start_writer
lost=$(leader)
power_off "$lost"
mapfile -t left < <(printf '%s\n' "${machines[@]}" | grep -vxF "$lost")
machines=("${left[@]}" ops130)
new_machine ops130
edit '"ops[100..120 step 10]"' "[\"${left[0]}\", \"${left[1]}\", \"ops130\"]"
addresses | tail -n 1 >>"$WORK/monitor/addresses" # for the writer
since=$SECONDS
# The firewalls of the others admit the new host.
everywhere machines/ops/prepare.sh
[[ ${codes[*]} == [03]\ [03]\ 3 ]] || fail "prepare.sh exited with statuses ${codes[*]}" # 3: dockerd needs a restart
expect 0 ops130 core/zookeeper.sh
for host in "${left[@]}"; do expect 3 "$host" core/zookeeper.sh --wait 5; done
expect 0 "${left[0]}" core/zookeeper-members.sh
took=$((SECONDS - since))
converge core/zookeeper.sh

lost=$(leader) # a quorum now requires the new member
power_off "$lost"
mapfile -t machines < <(printf '%s\n' "${machines[@]}" | grep -vxF "$lost")
leader >/dev/null # elected by the two remaining members
assert_no_data_loss
report "the new host is a member after $took s"
