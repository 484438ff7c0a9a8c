# The script is killed after each mutating docker call and run again. One up-to-date container must remain.

begin_section
# A higher limit alone would be applied in place, so a variable follows it, as ZooKeeper's heap size does.
edit '= 32MiB' '= 32MiB, env { MEMORY_MIB = mib(self.memory) }'

# killed_at_every_call SERVICE MIB HOST: replaces the service repeatedly, killing the script after call 1, 2, 3 and so
# on.
killed_at_every_call() {
  local service=$1 memory=$2 host=$3 at
  for ((at = 1; at < 20; ++at)); do
    edit "= ${memory}MiB" "= $((memory + 2))MiB"
    ((memory += 2))
    run_killed "$at" "$host" "core/$service.sh"
    ((code)) || return 0
    ((++killed))
    expect 0 "$host" "core/$service.sh"
    assert_equal "the containers after call $at" "$service $((memory << 20)) always true" \
      "$(one_container "$host" "$service")"
  done
}

one_container() {
  on "$1" docker ps --all --quiet --filter "label=org.herdc.service=$2" | on "$1" xargs docker inspect --format \
    '{{slice .Name 1}} {{.HostConfig.Memory}} {{.HostConfig.RestartPolicy.Name}} {{.State.Running}}'
}

killed=0
killed_at_every_call beacon 32 ops110
killed_at_every_call zookeeper 512 "$(follower)"
((killed >= 12)) || fail "only $killed runs were killed"
assert_no_data_loss
report "$killed runs killed and run again"
