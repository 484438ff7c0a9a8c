# Machines with nothing but the tree and their images, and no registry: one after the other in any order, then all at once.
guard "a first member that waits for others is no failure" core/lib.sh 's/^  some_host_is_missing || return .*/  return 1/'

everywhere machines/ops/prepare.sh
expect 3 ops120 core/zookeeper.sh --wait 5
has "run me on ops100 ops110"
expect 3 ops100 core/zookeeper.sh --wait 5 # a new ensemble begins when all of its servers have met
expect 0 ops110 core/zookeeper.sh
expect 0 ops120 core/zookeeper.sh

for host in "${machines[@]}"; do
  power_off "$host"
  new_machine "$host"
done
since=$SECONDS
cluster_runs
took=$((SECONDS - since))
nothing_lost
measured "from nothing to the first write in $took s"
