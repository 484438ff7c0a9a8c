# ZooKeeper's memory limit and heap size change, and the script starts on all three hosts at the same time.

begin_section
first_leader=$(leader)
edit "= 512MiB" "= 640MiB"
since=$SECONDS
converge core/zookeeper.sh
took=$((SECONDS - since))
last=$(for host in "${machines[@]}"; do echo "$(container "$host" zookeeper | cut -d ' ' -f 3) $host"; done | sort |
  tail -n 1)
assert_equal "the host that is updated last" "$first_leader" "${last#* }"
assert_no_data_loss --min-members 2
report "three members replaced in $took s, the leader last"
baseline=$(<"$source/cluster.herd") # saves another rolling update
