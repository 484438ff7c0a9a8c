# shellcheck shell=bash
# Handling unchanged apps and jobs without a request or a process for each.
#
# A survey examines many of them at once. For those that it finds unchanged, its findings answer in place of the engine,
# so the same commands reach the verdict and report it. All others are handled one by one. So are all if the survey
# fails, which is why it reports no errors.
#
# engine_survey reads $work/declared, which has the object {name, id, desired} for each app or job. It prints a
# `finding` of survey.jq for each of which all this is true:
#
#   - engine_compare would find no difference other than the count.
#   - If the method is `keep`, engine_apply and engine_wait would change nothing, not even the launch record.
#   - An app is healthy, has no crashes, and has only instances that are in use.
import common/messages launcher/commands launcher/current launcher/engine launcher/health launcher/json launcher/options
import launcher/owners launcher/process launcher/state

smallest_survey=2   # a survey costs about as much as handling one app
largest_survey=2000 # limits the size of its temporary files
attempts_left=3     # a survey may fail because of an election

# By SCHEDULER/NAME.
declare -gA findings=()        # the assignments of each that is unchanged
declare -gA needs_attention=() # `yes` for the others that have been surveyed

surveyed_health='' surveyed_mounts='' # from the finding of the current app or job

# answer_from_survey HOOK [ARG...]
answer_from_survey() {
  case $1 in
    fetch) assign_state "${findings["$scheduler/$name"]}" ;;
    compare) if [[ $count == "$live_count" ]]; then set_method keep; else set_method replace; fi ;;
    health) assign_state "$surveyed_health" ;;
    mounts) printf '%s\n' "$surveyed_mounts" ;;
    wait) if [[ $kind == app ]]; then await_healthy true; fi ;;
    read | instances | apply) ;;
    *) abort "$failed" "the survey has no answer to \`$1\` for $id" ;;
  esac
}

has_finding() { [[ -n ${findings["$scheduler/$name"]-} ]]; }

# A change can take long, and can make other apps fail. The apps that follow it must be examined again.
forget_findings() { findings=(); }

needs_survey() {
  has_hook survey && [[ $mode == @(launch|status) && -z ${needs_attention["$scheduler/$name"]-} ]] &&
    ((attempts_left > 0)) && ! has_finding
}

# --- Taking a survey ---

# Prints the current app or job as an object of $work/declared.
print_declared() {
  local definition=''
  IFS= read -rd '' definition <"$directory/$name.json" || true # there is no NUL byte
  printf '{"name": "%s", "id": "%s", "desired": %s}\n' "$name" "$id" "$definition"
}

# Adds the lines NAME ASSIGNMENTS of $work/findings to `findings`.
read_findings() {
  local surveyed assignments
  while read -r surveyed assignments; do
    findings["$scheduler/$surveyed"]=$assignments
  done <"$work/findings"
}

# print_findings ROW...: prints such a line for each that is unchanged. This must run in a subshell.
print_findings() {
  local row
  use_work_subdirectory survey
  add_definitions launcher/survey.jq
  for row in "$@"; do
    select_workload "$row"
    print_declared
  done >"$work/declared"

  engine survey >"$work/findings"
  read_findings

  # The launcher may have a reason of its own for a change, such as the owner or an option.
  for row in "$@"; do
    select_workload "$row"
    has_finding || continue
    use_substitute answer_from_survey
    engine fetch
    decide
    if is_ours && [[ $method == keep ]]; then
      printf '%s %s\n' "$name" "${findings["$scheduler/$name"]}"
    fi
  done
}

# take_survey ROW...: surveys those of the current scheduler, which must be connected. A launch stops at one that is
# known to need attention, because it would forget the later findings there.
take_survey() {
  local row surveyed its_scheduler code=0
  local -a rows=()
  for row in "$@"; do
    read -r surveyed its_scheduler _ <<<"$row"
    [[ -z ${needs_attention["$its_scheduler/$surveyed"]-} ]] || is_read_only || break
    if [[ $its_scheduler == "$scheduler" ]]; then
      rows+=("$row")
    fi
  done
  ((${#rows[@]} >= smallest_survey)) || return 0

  print_findings "${rows[@]}" >"$work/findings" 2>/dev/null & # as a condition, it would ignore failures
  add_stream "$!"
  wait "$!" || code=$?
  forget_streams
  rm -rf -- "$work/survey"
  if ((code != 0)); then
    attempts_left=$((attempts_left - 1))
    return 0
  fi

  read_findings
  for row in "${rows[@]%% *}"; do
    if [[ -z ${findings["$scheduler/$row"]-} ]]; then
      needs_attention["$scheduler/$row"]=yes
    fi
  done
}
