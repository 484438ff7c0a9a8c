# Two of three hosts are lost. The last member has the data but no quorum. The recovery follows
# docs/how-to/zookeeper.md.
start_writer
survivor=$(follower)
lost=()
for host in "${machines[@]}"; do
  if [[ $host != "$survivor" ]]; then
    lost+=("$host")
  fi
done
for host in "${lost[@]}"; do power_off "$host"; done
for host in "${lost[@]}"; do
  new_machine "$host"
  expect 3 "$host" machines/ops/prepare.sh # dockerd was already running and needs a restart
done
since=$SECONDS
on "$survivor" docker stop zookeeper >/dev/null
for host in "${lost[@]}"; do
  on "$host" mkdir -p /disk/ssd/data /disk/ssd/log
  on "$survivor" tar -C /disk/ssd --exclude=myid -c data/zookeeper log/zookeeper | on "$host" tar -C /disk/ssd -x
  number=$(on "$host" sed -n "s/^ *$host).*env_ZK_SERVER_ID=\([0-9]*\).*/\1/p" core/zookeeper.sh)
  # shellcheck disable=SC2016 # expanded by the shell on the host
  on "$host" sh -c 'echo "$1" >/disk/ssd/data/zookeeper/myid' - "$number"
done
converge core/zookeeper.sh
took=$((SECONDS - since))
assert_no_data_loss --max-gap 600 # there is no quorum while the two hosts are rebuilt
report "quorum restored $took s after the hosts were ready"
