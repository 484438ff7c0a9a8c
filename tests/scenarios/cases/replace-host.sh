# A host is lost and replaced by an empty one with the same name and address. It rejoins with its server ID, while
# writes continue.
start_cluster
guard "a host keeps its server ID" core/zookeeper.sh 's/env_ZK_SERVER_ID=2/env_ZK_SERVER_ID=1/; s/1@ops100,2@ops110/2@ops100,1@ops110/'
power_off ops110
new_machine ops110
since=$SECONDS
expect 3 ops110 machines/ops/prepare.sh # dockerd was already running and needs a restart
expect 0 ops110 core/ops-up.sh
took=$((SECONDS - since))
assert_equal "the server ID of ops110" 2 "$(on ops110 cat /disk/ssd/data/zookeeper/myid)"
assert_no_data_loss
report "the empty host is serving after $took s"
