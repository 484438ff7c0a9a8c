# Chaos test: scripts start on random hosts and are sometimes killed, while hosts lose their network, power or dockerd
# during replacements and membership changes. After all faults are cleared, the scripts must converge.
# HERDC_MINUTES sets the duration, and HERDC_SEED replays an earlier run.
seed_random

# pick WORD…: sets $picked to a random WORD. Avoids a subshell, in which bash reseeds RANDOM.
pick() {
  local -a all=("$@")
  picked=${all[RANDOM % $#]}
}

five_machines
start_cluster
start_writer
original=$(<"$source/cluster.herd")
running=()
steps=0

# new_source ON MIB
new_source() {
  log "source: zookeeper on $1, with $2 MiB"
  write_source "$(sed "s/^  on     = ops/  on     = $1/; s/= 512MiB/= $2MiB/" <<<"$original")"
}

edit_source() {
  pick ops ops '["ops100", "ops110", "ops120"]' '["ops100", "ops120", "ops130", "ops140"]'
  new_source "$picked" $((512 + RANDOM % 8 * 2))
}

# start_script HOST: runs a random script in the background, and sometimes kills it.
start_script() {
  local -a killed=()
  if ((RANDOM % 3 == 0)); then
    killed=(timeout --signal=KILL $((RANDOM % 30 + 1)))
  fi
  pick core/zookeeper.sh core/zookeeper.sh core/ops-up.sh core/zookeeper-members.sh "core/zookeeper.sh --leave"
  log "$1# ${killed[*]} $picked"
  # shellcheck disable=SC2086 # split into the script and its option
  on "$1" "${killed[@]}" $picked >>"$WORK/$1/scripts.log" 2>&1 &
  running+=($!)
}

# inject_fault HOST: injects a random fault for a few seconds.
inject_fault() {
  local seconds=$((RANDOM % 15))
  pick "disconnect connect" "power_off boot" "kill_dockerd start_docker" "kill_member true"
  log "$1: ${picked% *}, for $seconds s"
  "${picked% *}" "$1"
  sleep "$seconds"
  "${picked#* }" "$1"
}

kill_member() { on "$1" docker kill zookeeper >/dev/null 2>&1 || true; }

serves() { [[ $(member_serves "$1") == *Mode:* ]]; }
revive() { on "$1" docker start zookeeper >/dev/null && wait_for 90 "the member on $1" serves "$1"; }

log "two members miss some writes, and the first to return synchronizes the other (ZOOKEEPER-4925)"
sleep 3
kill_member ops130
kill_member ops140
sleep 10
revive ops140
sleep 3
kill -STOP "$monitor_pid" # among members with the same writes, the last one wins the election
sleep 1
former=$(leader)
kill_member "$former"
assert_equal "the new leader" ops140 "$(leader)"
revive ops130
revive "$former"
kill -CONT "$monitor_pid"

end=$((SECONDS + ${HERDC_MINUTES:-5} * 60))
while ((SECONDS < end)); do
  pick "${machines[@]}"
  case $((RANDOM % 8)) in
    0) edit_source ;;
    1 | 2) inject_fault "$picked" ;;
    *) start_script "$picked" ;;
  esac
  sleep $((RANDOM % 6))
  ((++steps))
done

log "all faults are cleared"
if ((${#running[@]} > 0)); then
  wait "${running[@]}" || true
fi
new_source ops 512
for round in {1..8}; do
  everywhere sh -c 'core/zookeeper.sh && core/zookeeper-members.sh'
  [[ ${codes[*]} == *[^0\ ]* ]] || break
done
assert_equal "the exit statuses after $round rounds" "0 0 0 0 0" "${codes[*]}"
# A random fault may take the quorum away until the scripts converge at the end.
assert_no_data_loss --max-gap $((${HERDC_MINUTES:-5} * 60 + 600))
report "$steps steps with seed $seed, converged after $round rounds"
