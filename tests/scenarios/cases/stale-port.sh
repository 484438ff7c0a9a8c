# The power fails while docker starts a member again and again, since the wrong disk is mounted, until docker comes back
# holding the member's port for a container that is gone.
guard "docker forgets such a port when it is restarted" core/lib.sh '/^start_container() {/,/^}/s/ restart_docker / false /'

edit '"/disk/ssd/data/zookeeper" }' '"/disk/ssd/data/zookeeper", requires_mount = "/disk/ssd" }'
cluster_runs
cp -a "$disks/ops120/data" "$disks/wrong"
for ((cuts = 1; cuts <= 30; ++cuts)); do
  power_off ops110
  boot ops110 "$disks/wrong"
  sleep "0.$((RANDOM % 90 + 10))"
  power_off ops110
  boot ops110
  expect 0 ops110 core/ops-up.sh
  [[ $said != *"port is already allocated"* ]] || break
done
has "restarting docker"
nothing_lost 2
measured "the member was back by its script; one power cut of $cuts left its port taken"
