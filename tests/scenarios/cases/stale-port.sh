# The power fails while Docker keeps restarting a member that has the wrong disk. This repeats until Docker boots with
# the member's port reserved for a container that no longer exists. HERDC_SEED repeats the delays of an earlier run.

seed_random
edit '"/disk/ssd/data/zookeeper" }' '"/disk/ssd/data/zookeeper", requires_mount = "/disk/ssd" }'
start_cluster
start_writer
cp -a "$disks/ops120/data" "$disks/wrong"
for ((cuts = 1; cuts <= 30; ++cuts)); do
  power_off ops110
  boot ops110 "$disks/wrong"
  sleep "0.$((RANDOM % 90 + 10))"
  power_off ops110
  boot ops110
  expect 0 ops110 core/ops-up.sh
  [[ $output != *"port is already allocated"* ]] || break
done
assert_output "restarting Docker"
assert_no_data_loss --min-members 2
report "the script restored the member after one of $cuts power failures left its port reserved"
