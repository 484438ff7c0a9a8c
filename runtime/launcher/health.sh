# shellcheck shell=bash
# Health, waiting for an app, and rolling it back.
import common/messages
import launcher/current launcher/data launcher/engine launcher/options launcher/process launcher/report launcher/state

find_health() {
  reset_health
  forget_instances
  [[ -n $exists ]] || return 0
  engine health
  [[ $kind == app ]] || return 0

  read_instances
  if [[ -n $crashes ]]; then
    set_summary "$summary, crashed recently"
  elif [[ -n $keeps_crashing ]] && is_read_only; then # a launch cannot wait until that is disproved
    set_summary "$summary, keeps crashing"
    set_health unhealthy
  fi
  if [[ -n $crashes$lost ]]; then
    set_health unhealthy
  fi
}

# Adds the reasons for a bad health, and the risks of a good one.
explain_status() {
  local unused restart first=${hosts%% *} padded=" ${hosts// /  } "
  if [[ $health == @(failed|unhealthy|starting) ]]; then
    if [[ $kind == app ]]; then
      engine explain
    fi
    set_notes "$lost"$'\n'"$failures"$'\n'"$causes"
    if [[ -n $keeps_crashing ]]; then
      restart=$(advice "$(quoted "--restart=$name")" "herdc restart $(quoted "$name")")
      set_notes "$notes"$'\n'"if the cause of the crashes is gone, \`$restart\` starts new tasks, which have none"
    fi
  fi
  if [[ $hosts == *' '* && -z ${padded//" $first "/} ]]; then
    set_summary "$summary, all on $first"
  fi
  [[ -s $work/instances ]] && unused=$(grep -c ' unused ' "$work/instances") || return 0
  set_summary "$summary, $unused stopped with data"
}

# Prepares the previous version, or sets `blocker`.
prepare_rollback() {
  set_blocker ''
  set_declared '' "$declared_count" # the source of the previous version is unknown
  : >"$work/changes"
  choose_count
  engine previous
}

# give_up WHAT: exits with the causes that the scheduler knows, after rolling back a version that has never been
# healthy. The status is 3 if tasks are merely pending.
give_up() {
  local code=$waiting
  engine explain
  if [[ -n $failures$crashes || $method == 'roll back' ]]; then
    code=$failed
  fi
  record_error "$id $1${summary:+: $summary}"$'\n'"$(print_lines '  ' <<<"$failures"$'\n'"$causes")"
  [[ $kind == app ]] || exit "$code"

  engine abandon
  ! is_among "${without_rollback[@]}" && [[ $method != @(add|restart|roll back) ]] || exit "$code"
  if [[ $method != replace ]] && engine was_healthy; then
    exit "$code"
  fi

  switch_to_rollback
  if [[ ! -s $work/instances ]]; then
    restore_count # with fewer instances than volumes, the scheduler could choose a new, empty one
  fi
  prepare_rollback
  [[ -z $blocker ]] || abort "$code" "$id is not rolled back: $blocker"

  set_method 'roll back'
  set_health ''
  forget_drift
  start_rollback_deadline
  guard_data
  announce
  engine restore
  abort "$failed" "$id was rolled back to its last healthy version"
}

# await_healthy COMMAND...: waits until the app is healthy, and a new version has stayed so. COMMAND rereads its state,
# and exits if the deployment failed. Gives up after two crashes, or at the deadline, which each further healthy task
# extends.
await_healthy() {
  local logged='' healthy_since='' monitor=0 most_updated=0 crash earlier_crashes=''
  local -A seen=()
  if [[ $method == @(add|replace|restart) ]]; then
    monitor=${given[monitor]}
  fi

  while :; do
    "$@"
    mark_existing
    set_causes ''
    find_health
    [[ -z $lost ]] || abort "$failed" "$id: $lost"
    for crash in $crashes; do
      seen[$crash]=yes
    done
    if ((updated > most_updated)); then
      most_updated=$updated
      start_deadline "$wait_seconds"
    fi

    if [[ $health == healthy ]]; then
      ((SECONDS - ${healthy_since:=$SECONDS} < monitor)) || break
    else
      healthy_since=''
      ((${#seen[@]} - ${earlier_crashes:-${#seen[@]}} < 2)) || give_up 'keeps crashing'
      ((SECONDS < deadline)) || give_up "is not healthy after $wait_seconds seconds"
      engine explain
      if [[ $summary$failures$causes != "$logged" ]]; then
        log "$summary$(print_lines '; ' <<<"$failures"$'\n'"$causes" | tr -d '\n')"
      fi
      logged=$summary$failures$causes
    fi
    : "${earlier_crashes:=${#seen[@]}}" # those of the first poll do not count
    sleep 1
  done
  log "healthy ($summary)"
}
