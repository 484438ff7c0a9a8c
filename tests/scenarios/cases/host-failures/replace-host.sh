# A host is lost and replaced by an empty one with the same name and address. It rejoins with its server ID, while
# writes continue.
start_writer
power_off ops110
new_machine ops110
since=$SECONDS
expect 3 ops110 machines/ops/prepare.sh # dockerd was already running and needs a restart
expect 0 ops110 core/ops-up.sh
took=$((SECONDS - since))
assert_equal "the server ID of ops110" 2 "$(on ops110 cat /disk/ssd/data/zookeeper/myid)"
assert_no_data_loss
report "the empty host is serving after $took s"
