# Anything, in any order: scripts start on random machines, and some are killed, while machines lose their network, power or
# docker, in the middle of replacements and of changes of the ensemble. Then everything is back, and the scripts put it right.
# HERDC_MINUTES=60 plays for so long; HERDC_SEED=N plays the steps of an earlier run.
seed=${HERDC_SEED:-$(date +%s)}
RANDOM=$seed
say "HERDC_SEED=$seed plays these steps again"

# pick WORD…: sets $picked. Not in a subshell, where bash throws other dice.
pick() {
  local -a all=("$@")
  picked=${all[RANDOM % $#]}
}

five_machines
cluster_runs
original=$(<"$source/cluster.herd")
running=()
steps=0

# new_source ON MIB
new_source() {
  say "source: zookeeper on $1, with $2 MiB"
  write_source "$(sed "s/^  on     = ops/  on     = $1/; s/= 512MiB/= $2MiB/" <<<"$original")"
}

edit_source() {
  pick ops ops '["ops100", "ops110", "ops120"]' '["ops100", "ops120", "ops130", "ops140"]'
  new_source "$picked" $((512 + RANDOM % 8 * 2))
}

# start_script HOST: beside everything else. Some are killed.
start_script() {
  local -a killed=()
  ((RANDOM % 3)) || killed=(timeout --signal=KILL $((RANDOM % 30 + 1)))
  pick core/zookeeper.sh core/zookeeper.sh core/ops-up.sh core/zookeeper-members.sh "core/zookeeper.sh --leave"
  say "$1# ${killed[*]} $picked"
  # shellcheck disable=SC2086 # a script and its option
  on "$1" "${killed[@]}" $picked >>"$WORK/$1/scripts.log" 2>&1 &
  running+=($!)
}

# trouble HOST: for some seconds.
trouble() {
  local seconds=$((RANDOM % 15))
  pick "cut_off connect" "power_off boot" "kill_dockerd start_docker" "kill_member true"
  say "$1: ${picked% *}, for $seconds s"
  "${picked% *}" "$1"
  sleep "$seconds"
  "${picked#* }" "$1"
}

kill_member() { on "$1" docker kill zookeeper >/dev/null 2>&1 || true; }

end=$((SECONDS + ${HERDC_MINUTES:-5} * 60))
while ((SECONDS < end)); do
  pick "${machines[@]}"
  case $((RANDOM % 8)) in
    0) edit_source ;;
    1 | 2) trouble "$picked" ;;
    *) start_script "$picked" ;;
  esac
  sleep $((RANDOM % 6))
  ((++steps))
done

say "everything is back"
((${#running[@]} == 0)) || wait "${running[@]}" || true
new_source ops 512
for round in {1..8}; do
  everywhere sh -c 'core/zookeeper.sh && core/zookeeper-members.sh'
  [[ ${codes[*]} == *[^0\ ]* ]] || break
done
same "the exit codes after $round rounds" "0 0 0 0 0" "${codes[*]}"
nothing_lost
measured "$steps steps with seed $seed, then as written after $round rounds"
