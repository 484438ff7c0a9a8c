# shellcheck shell=bash
# --- Desired and live state ---

job=''     # the ID of the current app or job in Nomad
trigger='' # once, scheduled or manual for a job, and `-` for an app
secrets=() # as in `workloads`

engine_select() {
  id=$scheduler/$name job=${name//./\~} trigger=${details%% *}
  read -ra secrets <<<"${details#"$trigger"}"
}

# The record is the last line of the job's description, because a change of its metadata would replace the tasks. Earlier
# launchers wrote only the count there.
definitions+='
def record_line: [.UI.Description // "" | split("\n")[-1] | values | select(test("^(herdc|Declared instances): "))][0] // "";
def record: record_line | capture("^Declared instances: (?<instances>[0-9]+)$") // (ltrimstr("herdc: ") | parse_record);
def with_record_line($line): record_line as $old | if $line == $old then . else
  .UI.Description |= ([(. // "" | rtrimstr($old) | rtrimstr("\n\n")), $line] - [""] | join("\n\n")) end;
'

fetch_live() { fetch live "/v1/job/$job"; }

engine_fetch() {
  fetch_live
  load live --arg cluster "$cluster" --arg kind "$kind" '(record | record_variables) + {exists: (. != null),
    marker: (if . then .Meta["org.herdc.cluster"] else $cluster end),
    live_count: (if $kind == "app" then .TaskGroups[0].Count else null end)}'
}

timestamp() { date -u +%Y-%m-%dT%H:%M:%S.%3NZ; }

# set_meta NAME VALUE: sets org.herdc.NAME in the metadata of the desired job. For an app, that replaces the tasks.
set_meta() { edit desired --arg name "org.herdc.$1" --arg value "$2" '.Job.Meta[$name] = $value'; }

engine_read() {
  cp -- "$directory/$name.json" "$work/desired" || die "$could_not_run" "cannot read $directory/$name.json"
  [[ $kind != app ]] || declared_count=$(query desired '.Job.TaskGroups[0].Count')
  digest=$(digest_of desired 'del(.Job.TaskGroups[0].Count)')
}

# Gives the desired job its count, sets `method` and adds the changes. Nomad compares the jobs, so its defaults do not count
# as differences.
compare() {
  [[ $kind != app ]] || edit desired --argjson count "$count" '.Job.TaskGroups[0].Count = $count'
  method=add
  $exists || return 0
  query desired --slurpfile live "$work/live" '.Diff = true | .Job |= with_record_line($live[0] | record_line)' >"$work/request"
  api POST "/v1/job/$job/plan" request
  method=$(query response --slurpfile live "$work/live" 'if .Diff.Type == "None" then "keep"
    elif $live[0].Stop or ($live[0].Type == "service" and any(.Annotations.DesiredTGUpdates[]?; .DestructiveUpdate + .Canary > 0))
    then "replace" else "update in place" end')
  query response 'def shown: if . == "" then "(none)" else tojson | .[1:-1] end;
    def changes($path):
      (.Fields[]? | select(.Type == "Edited" or (.Type != "None" and (.Old + .New | IN("", "0", "false") | not)))
        | select(.Name | test("^Meta\\[org\\.herdc\\.(secrets|definition)") | not)
        | "\($path)\(.Name): \(.Old | shown) -> \(.New | shown)"),
      (.Objects[]? | changes("\($path)\(.Name).")), ((.TaskGroups[]?, .Tasks[]?) | changes($path));
    .Diff | changes("")' >>"$work/changes"
  # Nomad's comparison omits these fields. Source: Nomad 1.11, nomad/structs/diff.go.
  query desired --slurpfile live "$work/live" 'def omitted: {
      Spreads: [.Spreads[]?, .TaskGroups[].Spreads[]? | {Attribute, Weight: (.Weight // 50), SpreadTarget}],
      Lifecycle: [.TaskGroups[].Tasks[].Lifecycle // empty | {Hook, Sidecar: (.Sidecar // false)}]};
    ($live[0] | omitted) as $old | .Job | omitted | to_entries[] | select(.value != $old[.key])
    | "\(.key): \($old[.key] | tojson) -> \(.value | tojson)"' >>"$work/changes"
}

# Nomad does not replace the tasks of a failed deployment, so a launch without changes restarts them.
engine_compare() {
  edit desired --slurpfile live "$work/live" --argjson secrets "${#secrets[@]}" '.Job.Meta += ($live[0].Meta // {}
    | with_entries(select(.key == "org.herdc.restarted" or (.key == "org.herdc.secrets" and $secrets > 0))))'
  [[ $trigger != once ]] || set_meta definition "$(definition_digest)"
  compare_secrets
  compare
  [[ $kind != app ]] || fetch_deployment "$(query live .Version)"
  [[ $mode == launch ]] || return 0
  if [[ $kind == app && $method == keep && $deployment == failed ]]; then
    method=restart
  elif [[ $trigger == once ]] && ! has_succeeded; then
    method=run
  fi
}

engine_health() { "${kind}_health"; }

engine_apply() {
  [[ $kind != app ]] || create_volumes
  [[ $method != keep ]] || return 0
  [[ $method != restart ]] || set_meta restarted "$(timestamp)"
  [[ $kind != app ]] || await_unlocked
  store_secrets
  register
}

engine_wait() {
  if [[ $kind == app ]]; then
    await_healthy poll_app "$(query live .Version)"
  elif [[ $method == run ]]; then
    run_once
  fi
}

# Registers the desired job, and waits until the scheduler has seen it. Registering the same job again changes nothing.
register() {
  local evaluation
  edit desired --arg line "herdc: $record" '.Job |= with_record_line($line)'
  api POST "/v1/job/$job" desired
  evaluation=$(query response '.EvalID // ""')
  while [[ -n $evaluation ]] && fetch evaluation "/v1/evaluation/$evaluation" && holds evaluation '.Status == "pending"'; do
    pause "Nomad has not evaluated $id"
  done
  fetch_live
}
