# What somebody did by hand: docker update, stop, rename, and a stranger's container under our name.
guard "live fields are compared, and not the label alone" core/lib.sh 's/^  find_drift$/  :/'

cluster_runs
first=$(container ops110 beacon)

on ops110 docker update --memory 16m --memory-swap 16m beacon >/dev/null
expect 0 ops110 core/beacon.sh
has "memory: 16777216 -> 33554432"
same "the container" "$first" "$(container ops110 beacon)"
same "the memory" 33554432 "$(on ops110 docker inspect --format '{{.HostConfig.Memory}}' beacon)"

on ops110 docker stop zookeeper >/dev/null
expect 0 ops110 core/zookeeper.sh
has "restart"

on ops110 docker rename beacon lighthouse
expect 0 ops110 core/beacon.sh
same "the container of before" "${first% * *}" "$(container ops110 beacon | cut -d ' ' -f 1,2)"
same "the number of beacons" 1 "$(on ops110 docker ps --all --quiet --filter label=org.herdc.service=beacon | wc -l)"

on ops110 docker rm --force beacon >/dev/null
stranger=$(on ops110 docker run --detach --name beacon "$(image_of ops120 beacon)" sleep infinity)
expect 2 ops110 core/beacon.sh
same "the stranger's container" "$stranger true" "$(on ops110 docker inspect --format '{{.Id}} {{.State.Running}}' beacon)"
nothing_lost
