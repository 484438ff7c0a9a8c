# shellcheck shell=bash
# --- Desired and live state ---

scheduler='' name='' job='' kind='' # the current app or job: its Nomad service, its name, its ID in Nomad, its kind
secrets=()                          # its secrets, as in `workloads`
action=''                           # keep, add, update in place, replace, restart or run
changes=''                          # the differences, one per line

log() { print_line "$scheduler/$name: $*"; }

# select_workload NAME [SCHEDULER KIND SECRET...]: sets the current app or job.
select_workload() { name=$1 job=${1//./\~} kind=${3-} secrets=("${@:4}"); }

fetch_live() { fetch live "/v1/job/$job"; }

exists() { holds live '. != null'; }

timestamp() { date -u +%Y-%m-%dT%H:%M:%S.%3NZ; }

# set_meta NAME VALUE: sets org.herdc.NAME in the metadata of the desired job. For an app, that replaces the tasks.
set_meta() { edit desired --arg name "org.herdc.$1" --arg value "$2" '.Job.Meta[$name] = $value'; }

# Exits if a job with the same ID exists but is not managed by this cluster.
require_managed() {
  local owner
  exists || return 0
  owner=$(query live '.Meta["org.herdc.cluster"] // ""')
  if [[ $owner == "$cluster" ]]; then return 0; fi
  [[ -z $owner ]] || die "$could_not_run" "$scheduler/$name belongs to cluster $owner"
  $adopt || [[ $mode == status ]] ||
    die "$could_not_run" "$scheduler/$name is not managed by this script; use --adopt to take it over"
}

keep_count() { edit desired --slurpfile live "$work/live" '.Job.TaskGroups[0].Count |= ($live[0].TaskGroups[0].Count // .)'; }

# Keeps the live count of a manually scaled app until its declared count changes. That count is recorded in the job's
# description, because a change of its metadata would replace the tasks.
choose_count() {
  local declared recorded
  declared=$(query desired '.Job.TaskGroups[0].Count')
  recorded=$(query live '.UI.Description // "" | capture("Declared instances: (?<count>[0-9]+)$").count')
  edit desired --arg line "Declared instances: $declared" '.Job.UI.Description |= ([(. // empty), $line] | join("\n\n"))'
  if [[ $instances == keep && ${recorded:-$declared} == "$declared" ]]; then keep_count; fi
}

# Writes the generated job to $work/desired, with the metadata that this script maintains.
compute_desired() {
  [[ -r $directory/$name.json ]] || die "$could_not_run" "cannot read $directory/$name.json"
  jq --slurpfile live "$work/live" --argjson secrets "${#secrets[@]}" '.Job.Meta += ($live[0].Meta // {} | with_entries(
    select(.key == "org.herdc.restarted" or (.key == "org.herdc.secrets" and $secrets > 0))))' \
    "$directory/$name.json" >"$work/desired"
  [[ $kind != app ]] || choose_count
  [[ $kind != once ]] || set_meta definition "$(definition_digest)"
}

# Sets `action` and appends to `changes`. Nomad compares the jobs, so its defaults do not count as differences.
compare() {
  local omitted
  if ! exists; then
    action=add changes=''
    return
  fi
  query desired '.Diff = true' >"$work/request"
  api POST "/v1/job/$job/plan" "$work/request"
  action=$(query response --slurpfile live "$work/live" 'if .Diff.Type == "None" then "keep"
    elif $live[0].Stop or ($live[0].Type == "service" and any(.Annotations.DesiredTGUpdates[]?; .DestructiveUpdate + .Canary > 0))
    then "replace" else "update in place" end')
  changes+=$(query response 'def shown: if . == "" then "(none)" else tojson | .[1:-1] end;
    def changes($path):
      (.Fields[]? | select(.Type == "Edited" or (.Type != "None" and (.Old + .New | IN("", "0", "false") | not)))
        | select(.Name | test("^Meta\\[org\\.herdc\\.(secrets|definition)") | not)
        | "\($path)\(.Name): \(.Old | shown) -> \(.New | shown)"),
      (.Objects[]? | changes("\($path)\(.Name).")), ((.TaskGroups[]?, .Tasks[]?) | changes($path));
    .Diff | changes("")')
  # Nomad's comparison omits these fields. Source: Nomad 1.11, nomad/structs/diff.go.
  omitted=$(query desired --slurpfile live "$work/live" 'def omitted: {
      Spreads: [.Spreads[]?, .TaskGroups[].Spreads[]? | {Attribute, Weight: (.Weight // 50), SpreadTarget}],
      Lifecycle: [.TaskGroups[].Tasks[].Lifecycle // empty | {Hook, Sidecar: (.Sidecar // false)}]};
    ($live[0] | omitted) as $old | .Job | omitted | to_entries[] | select(.value != $old[.key])
    | "\(.key): \($old[.key] | tojson) -> \(.value | tojson)"')
  [[ -n $omitted ]] || return 0
  changes+=$'\n'$omitted
  [[ $action != keep ]] || action='update in place'
}

decide() {
  fetch_live
  require_managed
  compute_desired
  changes=''
  compare_secrets
  compare
}

print_details() {
  local line
  while IFS= read -r line; do
    [[ -z $line ]] || print_line "    $line"
  done <<<"$1"
}

report() {
  local written live
  log "$action"
  print_details "$changes"
  [[ $kind == app ]] || return 0
  written=$(jq '.Job.TaskGroups[0].Count' "$directory/$name.json")
  live=$(query desired '.Job.TaskGroups[0].Count')
  [[ $live == "$written" ]] ||
    print_details "instances: $live live, $written declared; keeping the live count (use --instances=set to change it)"
}

# pause WHAT: sleeps for a second, or exits if the deadline has passed.
pause() {
  ((SECONDS < deadline)) || die "$waiting" "timed out after $wait_seconds seconds: $*"
  sleep 1
}

# Registers the desired job, and waits until the scheduler has seen it.
register() {
  local evaluation
  api POST "/v1/job/$job" "$work/desired"
  evaluation=$(query response '.EvalID // ""')
  while [[ -n $evaluation ]] && fetch evaluation "/v1/evaluation/$evaluation" && holds evaluation '.Status == "pending"'; do
    pause "Nomad has not evaluated $scheduler/$name"
  done
  fetch_live
}
