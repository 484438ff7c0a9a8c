# The ensemble grows from three members to five and shrinks back, while writes continue.
start_writer

# Prints the hosts in the configuration that the ensemble itself has.
members() {
  at_switch "$harness/python/zookeeper_client.py" "$(address_of ops100)" 2181 get /zookeeper/config |
    grep -oE '=ops[0-9]+' | tr -d = | sort | paste -s -d ' '
}

for host in ops130 ops140; do
  machines+=("$host")
  if [[ ! -v machine_pid[$host] ]]; then
    new_server "$host" # the section first-boot leaves ops130
  fi
done
sed -i 's/1[23]0 step 10/140 step 10/' "$source/cluster.herd"
deploy
addresses | tail -n 2 >>"$WORK/monitor/addresses"
assert_equal "the members" "ops100 ops110 ops120 ops130 ops140" "$(members)"
all_members_serve || fail "a member of the ensemble does not serve"

five=$(instances zookeeper)
change cluster.herd "  on     = ops" '  on     = ["ops100", "ops110", "ops120"]'
refused --prune herdc deploy --yes
assert_equal "the members without --prune" "ops100 ops110 ops120 ops130 ops140" "$(members)"
assert_equal "a departing member without --prune" "$(tail -n 2 <<<"$five")" "$(instances zookeeper | tail -n 2)"

deploy --prune
assert_equal "the members" "ops100 ops110 ops120" "$(members)"
assert_equal "the hosts with a container" "ops100 ops110 ops120" "$(hosts_of zookeeper)"
assert_equal "the data of a former member" 5 "$(on ops140 cat /disk/ssd/data/zookeeper/myid)"
deploy
assert_matches '^No changes\.'
machines=(ops100 ops110 ops120)
assert_no_data_loss --min-members 2
