# Manual changes: docker update, stop and rename, and an unmanaged container with the service's name.

begin_section
first=$(container ops110 beacon)

on ops110 docker update --memory 16m --memory-swap 16m beacon >/dev/null
expect 0 ops110 core/beacon.sh
assert_output "memory: 16777216 -> 33554432"
assert_equal "the container" "$first" "$(container ops110 beacon)"
assert_equal "the memory" 33554432 "$(on ops110 docker inspect --format '{{.HostConfig.Memory}}' beacon)"

on ops110 docker stop zookeeper >/dev/null
expect 0 ops110 core/zookeeper.sh
assert_output "restart"

on ops110 docker rename beacon lighthouse
expect 0 ops110 core/beacon.sh
assert_equal "the renamed container" "${first% * *}" "$(container ops110 beacon | cut -d ' ' -f 1,2)"
assert_equal "the number of beacons" 1 "$(on ops110 docker ps --all --quiet --filter label=org.herdc.service=beacon | wc -l)"

on ops110 docker rm --force beacon >/dev/null
stranger=$(on ops110 docker run --detach --name beacon "$(image_of ops120 beacon)" sleep infinity)
expect 2 ops110 core/beacon.sh
assert_equal "the unmanaged container" "$stranger true" "$(on ops110 docker inspect --format '{{.Id}} {{.State.Running}}' beacon)"
assert_no_data_loss
on ops110 docker rm --force beacon >/dev/null
