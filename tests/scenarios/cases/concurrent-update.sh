# New memory for zookeeper, and somebody starts the script on all three hosts in the same second.
guard "a running member asks before it is replaced" core/lib.sh '/^take_turn() {/,/^}/s/^  is_gated || return 0/  return 0/'

cluster_runs
first_leader=$(leader)
edit "= 512MiB" "= 640MiB"
since=$SECONDS
converge core/zookeeper.sh
took=$((SECONDS - since))
last=$(for host in "${machines[@]}"; do echo "$(container "$host" zookeeper | cut -d ' ' -f 3) $host"; done | sort | tail -n 1)
same "the one that goes last, the leader" "$first_leader" "${last#* }"
nothing_lost 2
measured "three members replaced in $took s, the leader last"
