# Three members, five, three again, with writes going on. After every step the leader's machine loses its docker and all
# that it ran, and whoever is called there starts the member with the script of the checkout before.
guard "who leaves is taken out of the ensemble first" core/lib.sh '/^may_leave() {/,/^}/s/^  reason=.*/  return 0/'

keep_checkouts() { for host in "${machines[@]}"; do on "$host" sh -c 'rm -rf /srv/before && cp -r /srv/herd /srv/before'; done; }

# The script may refuse: it knows fewer members than there are, or its turn has not come.
called=''

called_at_night() { # sets `called`, the host
  local host
  host=$(leader) called=$host
  kill_dockerd "$host"
  on "$host" sh -c 'kill -KILL $(grep -lsx java /proc/[0-9]*/comm | cut -d / -f 3)'
  start_docker "$host"
  run "$host" sh -c 'cd /srv/before 2>/dev/null; core/zookeeper.sh --wait 20'
  [[ $code == [03] ]] || fail "the script of before ended with $code on $host"
}

numbers() { for host in "${machines[@]}"; do on "$host" cat /disk/ssd/data/zookeeper/myid; done | paste -s -d ' '; }

cluster_runs
keep_checkouts
five_machines
addresses | tail -n 2 >>"$WORK/witness/addresses" # for the writer
everywhere machines/ops/prepare.sh
expect 0 ops130 core/zookeeper.sh
expect 0 ops140 core/zookeeper.sh
called_at_night
converge core/zookeeper.sh
called_at_night
[[ $called == ops110 ]] && other=ops100 || other=ops110
expect 0 "$other" core/zookeeper-members.sh # the container of before does not know the names of the new ones
called_at_night
converge core/zookeeper.sh
same "the numbers of five members" "1 2 3 4 5" "$(numbers)"

keep_checkouts
edit "  on     = ops" '  on     = ["ops100", "ops110", "ops120"]'
expect 3 ops140 core/zookeeper.sh --leave
expect 0 ops100 core/zookeeper-members.sh
called_at_night
expect 0 ops130 core/zookeeper.sh --leave
expect 0 ops140 core/zookeeper.sh --leave
called_at_night
converge core/zookeeper.sh
machines=(ops100 ops110 ops120)
same "the numbers of three members" "1 2 3" "$(numbers)"
nothing_lost 2
