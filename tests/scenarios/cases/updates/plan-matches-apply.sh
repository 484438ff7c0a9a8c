# The output of --dry-run matches what a run on a real engine then does, for each of five actions.

begin_section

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

# plan_and_apply ACTION: asserts that --dry-run announces ACTION without changing anything, and that a run performs it.
plan_and_apply() {
  local action=$1 before after calls plan
  before=$(on ops100 docker ps --all --quiet --filter 'name=^beacon$') # empty if the container was removed
  if [[ -n $before ]]; then before=$(container ops100 beacon); fi
  calls=$(mutating_calls)
  expect 0 ops100 core/beacon.sh --dry-run
  plan=$output
  assert_equal "the planned action" "$action" "$(sed '1!d; s/^[^:]*: //' <<<"$plan")"
  assert_equal "the number of mutating API calls after --dry-run" "$calls" "$(mutating_calls)"

  expect 0 ops100 core/beacon.sh
  [[ $output == "$plan"* ]] || fail "the plan was '$plan', but the run printed '$output'"
  after=$(container ops100 beacon)
  [[ $(observed_action "$before" "$after") == *"$action"* ]] || fail "the run did not perform the action: $action"
  if [[ $action == keep ]]; then
    assert_equal "the number of mutating API calls after keep" "$calls" "$(mutating_calls)"
  fi
}

plan_and_apply keep

on ops100 docker update --memory 16m --memory-swap 16m beacon >/dev/null
plan_and_apply "update in place"

on ops100 docker stop beacon >/dev/null
plan_and_apply restart

edit '"infinity"' '"1000000"'
plan_and_apply replace

on ops100 docker rm --force beacon >/dev/null
plan_and_apply add

assert_no_data_loss
