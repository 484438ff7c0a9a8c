# A machine burns down; an empty one takes its name and address: it rejoins under its number, with writes going on.
cluster_runs
guard "a host keeps its number" core/zookeeper.sh 's/env_ZK_SERVER_ID=2/env_ZK_SERVER_ID=1/; s/1@ops100,2@ops110/2@ops100,1@ops110/'
power_off ops110
new_machine ops110
since=$SECONDS
expect 3 ops110 machines/ops/prepare.sh # its docker ran before
expect 0 ops110 core/ops-up.sh
took=$((SECONDS - since))
same "the number of ops110" 2 "$(on ops110 cat /disk/ssd/data/zookeeper/myid)"
nothing_lost
measured "the empty machine serves after $took s"
