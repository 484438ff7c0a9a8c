# The leader's machine burns down, and a machine of another name takes its place, with writes going on. The members that
# are left may not be replaced meanwhile, so they learn the new name as they run.
guard "a running container learns where new members are" core/lib.sh '/^learn_members() {/a return 0'

cluster_runs
lost=$(leader)
power_off "$lost"
mapfile -t left < <(printf '%s\n' "${machines[@]}" | grep -vxF "$lost")
machines=("${left[@]}" ops130)
new_machine ops130
edit '"ops[100..120 step 10]"' "[\"${left[0]}\", \"${left[1]}\", \"ops130\"]"
addresses | tail -n 1 >>"$WORK/witness/addresses" # for the writer
since=$SECONDS
expect 3 ops130 machines/ops/prepare.sh # its docker ran before
expect 0 ops130 core/zookeeper.sh
for host in "${left[@]}"; do expect 3 "$host" core/zookeeper.sh --wait 5; done
expect 0 "${left[0]}" core/zookeeper-members.sh
took=$((SECONDS - since))
converge core/zookeeper.sh

lost=$(leader) # a majority without it takes the newcomer
power_off "$lost"
mapfile -t machines < <(printf '%s\n' "${machines[@]}" | grep -vxF "$lost")
leader >/dev/null # of the two that are left
nothing_lost
measured "another machine is a member after $took s"
