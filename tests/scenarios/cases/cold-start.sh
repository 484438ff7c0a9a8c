# Cold start on hosts that have only the generated directory and the images, without a registry: first sequentially,
# then concurrently.

everywhere machines/ops/prepare.sh
expect 3 ops120 core/zookeeper.sh --wait 5
assert_output "run this script on ops100 ops110"
expect 3 ops100 core/zookeeper.sh --wait 5 # a new ensemble starts only when all of its servers are up
expect 0 ops110 core/zookeeper.sh
expect 0 ops120 core/zookeeper.sh

for host in "${machines[@]}"; do
  power_off "$host"
  new_machine "$host"
done
since=$SECONDS
start_cluster
took=$((SECONDS - since))
assert_no_data_loss
report "from empty hosts to the first write in $took s"
