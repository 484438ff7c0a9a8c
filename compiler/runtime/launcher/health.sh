# shellcheck shell=bash
# --- Health, waiting and rolling back ---

# For an app, `engine_health` also sets these:
crashes='' # one word for each exit of a task of the live version, until its replacement has run for a minute
updated=0  # the number of healthy tasks of the live version
hosts=''   # the host of each running task

obstacle='' # why there is no rollback

find_health() {
  crashes='' failures='' hosts='' lost='' updated=0 health=absent
  : >"$work/instances"
  $exists || return 0
  engine_health
  [[ $kind == app ]] || return 0
  read_instances
  [[ -z $crashes ]] || summary+=', crashed recently'
  [[ -z $crashes$lost ]] || health=unhealthy
}

# Adds the reasons for a bad health, and the risks of a good one.
explain_status() {
  local unused
  if [[ $health == @(failed|unhealthy|starting) ]]; then
    [[ $kind == job ]] || engine_explain
    notes=$lost$'\n'$failures$'\n'$causes
  fi
  if [[ $hosts == *' '* && $(tr ' ' '\n' <<<"$hosts" | sort -u) == "${hosts%% *}" ]]; then summary+=", all on ${hosts%% *}"; fi
  unused=$(grep -c ' unused ' "$work/instances") || return 0
  summary+=", $unused stopped with data"
}

prepare_rollback() {
  obstacle='' digest='' # the source of the previous version is unknown
  : >"$work/changes"
  choose_count
  engine_previous
}

# give_up WHAT: exits with the causes that the scheduler knows, after rolling back a version that has never been healthy.
# The status is 3 if tasks are merely pending.
give_up() {
  local code=$waiting
  engine_explain
  [[ -z $failures$crashes && $method != 'roll back' ]] || code=$failed
  record_error "$id $1${summary:+: $summary}"$'\n'"$(print_lines '  ' <<<"$failures"$'\n'"$causes")"
  [[ $kind == app ]] || exit "$code"
  engine_abandon
  if $no_rollback || [[ $method == @(add|restart|roll back) ]]; then exit "$code"; fi
  if [[ $method != replace ]] && engine_was_healthy; then exit "$code"; fi
  mode=rollback
  # With fewer instances than volumes, the scheduler could choose a new, empty one.
  [[ -s $work/instances ]] || live_count=$count_before
  prepare_rollback
  [[ -z $obstacle ]] || die "$code" "$id is not rolled back: $obstacle"
  method='roll back' drift='' health=''
  ((wait_seconds > default_wait)) || wait_seconds=$default_wait
  deadline=$((SECONDS + wait_seconds))
  guard_data
  announce
  engine_restore
  die "$failed" "$id was rolled back to its last healthy version"
}

# await_healthy COMMAND...: waits until the app is healthy, and a new version has stayed so. COMMAND rereads its state, and
# exits if the deployment failed. The app has clearly failed after two crashes.
await_healthy() {
  local logged='' healthy_since='' monitor=0 most_updated=0 crash earlier_crashes=''
  local -A seen=()
  [[ $method != @(add|replace|restart) ]] || monitor=${given[monitor]}
  while :; do
    "$@"
    exists=true causes=''
    find_health
    [[ -z $lost ]] || die "$failed" "$id: $lost"
    for crash in $crashes; do seen[$crash]=yes; done
    ((updated <= most_updated)) || most_updated=$updated deadline=$((SECONDS + wait_seconds))
    if [[ $health == healthy ]]; then
      ((SECONDS - ${healthy_since:=$SECONDS} < monitor)) || break
    else
      healthy_since=''
      ((${#seen[@]} - ${earlier_crashes:-${#seen[@]}} < 2)) || give_up 'keeps crashing'
      ((SECONDS < deadline)) || give_up "is not healthy after $wait_seconds seconds"
      engine_explain
      [[ $summary$failures$causes == "$logged" ]] || log "$summary$(print_lines '; ' <<<"$failures"$'\n'"$causes" | tr -d '\n')"
      logged=$summary$failures$causes
    fi
    : "${earlier_crashes:=${#seen[@]}}" # those of the first poll do not count
    sleep 1
  done
  log "healthy ($summary)"
}
