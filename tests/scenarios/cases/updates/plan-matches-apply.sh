# The output of --plan matches what a real run then does, for 30 random edits. HERDC_SEED selects other edits.

RANDOM=${HERDC_SEED:-11}
begin_section

declare -A beacon=([memory]=32MiB [cpus]=0.1 [stop_timeout]=1s [entrypoint]='["sleep", "infinity"]' [restart]='"always"')
values_of() {
  case $1 in
    memory) echo 32MiB 40MiB 48MiB ;;
    cpus) echo 0.1 0.2 0.5 ;;
    stop_timeout) echo 1s 2s ;;
    entrypoint) echo '["sleep","infinity"]' '["sleep","1000000"]' ;;
    restart) echo '"always"' '"unless-stopped"' ;;
  esac
}

# pick WORD…: sets $picked to a random WORD. Avoids a subshell, in which bash reseeds RANDOM.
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
  text="$(sed '/^service beacon/,$d' "$source/cluster.herd")"$'\n\nservice beacon {\n  image = std.debian.image\n  on = ops\n  ready = 1s\n'
  for field in "${!beacon[@]}"; do text+="  $field = ${beacon[$field]}"$'\n'; done
  write_source "$text}"
}

# Sometimes changes the container manually.
drift() {
  case $((RANDOM % 6)) in
    0) on ops100 docker stop beacon ;;
    1) on ops100 docker update --cpus 0.3 beacon ;;
    2) on ops100 docker rm --force beacon ;;
  esac >/dev/null
}

# observed_action OLD NEW: prints the action that turns OLD into NEW. Each is `name id start running`.
observed_action() {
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
  drift
  before=$(on ops100 docker ps --all --quiet --filter 'name=^beacon$') # empty if the drift has removed it
  if [[ -n $before ]]; then before=$(container ops100 beacon); fi
  calls=$(mutating_calls)
  expect 0 ops100 core/beacon.sh --plan
  plan=$output
  assert_equal "the number of mutating API calls after --plan" "$calls" "$(mutating_calls)"
  expect 0 ops100 core/beacon.sh
  [[ $output == "$plan"* ]] || fail "the plan was '$plan', but the run printed '$output'"
  action=${plan%%$'\n'*} action=${action#*: }
  [[ $(observed_action "$before" "$(container ops100 beacon)") == *"$action"* ]] || fail "the run did not perform the planned action: $action"
  [[ $action != keep ]] || assert_equal "the number of mutating API calls after keep" "$calls" "$(mutating_calls)"
  seen[$action]=$((${seen[$action]-0} + 1))
done
assert_no_data_loss
report "30 plans matched their runs: $(for action in "${!seen[@]}"; do printf '%s %s, ' "${seen[$action]}" "$action"; done)0 differed"
