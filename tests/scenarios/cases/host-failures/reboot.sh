# A host reboots without its data disk, then with another host's disk, then with its own. Finally, only dockerd
# restarts.

start_writer

power_off ops110
boot ops110 -
expect 2 ops110 core/zookeeper.sh
assert_output "no disk is mounted at /disk/ssd"
assert_empty "the contents of the mount point" on ops110 ls -A /disk/ssd

power_off ops110
cp -a "$disks/ops120/data" "$disks/wrong"
boot ops110 "$disks/wrong"
expect 2 ops110 core/zookeeper.sh
assert_output "contains data of service zookeeper on ops120"
expect 1 ops110 docker start zookeeper

power_off ops110
rm -r "$disks/wrong"
boot ops110
since=$SECONDS
expect 0 ops110 core/ops-up.sh # as the boot unit does
wait_for 60 "the member" member_serves ops110
took=$((SECONDS - since))

before=$(containers)
kill_dockerd ops110
start_docker ops110
assert_equal "a container" "$before" "$(containers)"
assert_no_data_loss --min-members 2
report "back in the ensemble $took s after the boot"
