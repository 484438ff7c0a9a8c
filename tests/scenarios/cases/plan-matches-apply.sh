# What --plan says is what then happens, for 30 random edits. HERDC_SEED=N tries others.
guard "--plan looks at what a run looks at" core/lib.sh '/^plan() {/,/^}/s/^  decide$/  action=keep/'

RANDOM=${HERDC_SEED:-11}
cluster_runs

declare -A beacon=([memory]=32MiB [cpus]=0.1 [stop_timeout]=1s [command]='["sleep", "infinity"]' [restart]='"always"')
values_of() {
  case $1 in
    memory) echo 32MiB 40MiB 48MiB ;;
    cpus) echo 0.1 0.2 0.5 ;;
    stop_timeout) echo 1s 2s ;;
    command) echo '["sleep","infinity"]' '["sleep","1000000"]' ;;
    restart) echo '"always"' '"unless-stopped"' ;;
  esac
}

# pick WORD…: sets $picked. Not in a subshell, where bash throws other dice.
pick() {
  local -a all=("$@")
  picked=${all[RANDOM % $#]}
}

random_edit() {
  local field text
  local -a values
  pick "${!beacon[@]}"
  field=$picked
  read -r -a values <<<"$(values_of "$field")"
  pick "${values[@]}"
  beacon[$field]=$picked
  text="$(sed '/^service beacon/,$d' "$source/cluster.herd")"$'\n\nservice beacon {\n  image = std.debian.image\n  on = ops\n'
  for field in "${!beacon[@]}"; do text+="  $field = ${beacon[$field]}"$'\n'; done
  write_source "$text}"
}

# by_hand: now and then somebody was there before.
by_hand() {
  case $((RANDOM % 6)) in
    0) on ops100 docker stop beacon ;;
    1) on ops100 docker update --cpus 0.3 beacon ;;
    2) on ops100 docker rm --force beacon ;;
  esac >/dev/null
}

# what_happened OLD NEW: the action that makes the one container from the other; each is `name id start running`.
what_happened() {
  local -a old new
  read -r -a old <<<"$1"
  read -r -a new <<<"$2"
  if [[ -z $1 ]]; then
    echo add
  elif [[ ${old[1]} != "${new[1]}" ]]; then
    echo replace
  elif [[ ${old[2]} != "${new[2]}" ]]; then
    echo restart
  else
    echo "keep or update in place"
  fi
}

declare -A seen=()
for ((turn = 1; turn <= 30; ++turn)); do
  random_edit
  by_hand
  before=$(container ops100 beacon 2>/dev/null) || before=''
  calls=$(changing_calls)
  expect 0 ops100 core/beacon.sh --plan
  plan=$said
  same "what --plan must not touch" "$calls" "$(changing_calls)"
  expect 0 ops100 core/beacon.sh
  [[ $said == "$plan"* ]] || fail "the plan was '$plan', the deed '$said'"
  action=${plan%%$'\n'*} action=${action#*: }
  [[ $(what_happened "$before" "$(container ops100 beacon)") == *"$action"* ]] || fail "it was no $action"
  [[ $action != keep ]] || same "the number of calls with nothing to do" "$calls" "$(changing_calls)"
  seen[$action]=$((${seen[$action]-0} + 1))
done
nothing_lost
measured "30 plans and deeds: $(for action in "${!seen[@]}"; do printf '%s %s, ' "${seen[$action]}" "$action"; done)none differs"
