# shellcheck shell=bash
# --- Reports ---
# With --json, descriptor 3 receives the report, and everything else goes to standard error.

is_read_only() { $plan || [[ $mode == status ]]; }

add_change() { printf '%s\n' "$*" >>"$work/changes"; }

# Writes the report line of the current app or job to $work/line.
describe() {
  local member
  local -a members=()
  for member in kind scheduler id method health summary drift notes error last_run next_run; do
    members+=(--arg "$member" "${!member}")
  done
  if is_read_only && [[ $kind == app ]]; then members+=(--arg hosts "$hosts"); fi
  query changes -cRs "${members[@]}" --arg resource "$name" --argjson has_data "$has_data" --argjson claimable "$claimable" '
    def lines: split("\n") - [""];
    $ARGS.named + {changes: lines, drift: ($drift | lines), notes: ($notes | lines)}
    | .hosts |= (. // "" | split(" "))
    | if $method | IN("", "keep", "add", "remove") then .action = $method | del(.method)
      else .action = if $health == "absent" then "add" else "update" end end
    | with_entries(select(.value | IN("", [], false) | not))' >"$work/line"
}

# Prints $work/line for a person.
render() {
  query line --arg mode "$mode" --argjson prune "$prune" --argjson plan "$plan" '
    def status: if .health == "absent" then .health
      else "\(.summary // .health), \(if .action == "keep" then "up to date" else "out of date" end)"
        + (if .health == "starting" then ", deployment in progress" else "" end)
        + ("; last run \(.last_run | values)" // "") + ("; next run \(.next_run | values)" // "") end;
    def removal:
      if .has_data then "keep: no longer declared, but has persistent volumes (--prune --destroy=\(.id) deletes it and its data)"
      elif $prune | not then "remove: no longer declared (--prune removes it)"
      elif $plan then "remove: no longer declared" else "remove" end;
    "\(.id): \(.error // if $mode == "status" then status elif .action == "remove" then removal else .method // .action end)",
    "    \(.changes[]?, .drift[]?, .notes[]?)"' | print_lines ''
}

# Prints the pending action, unless the JSON report is the only output.
announce() {
  if $json && is_read_only; then return 0; fi
  describe
  render
}

# Adds the current app or job to the JSON report.
report() {
  $json || return 0
  describe
  cat "$work/line" >&3
}

# Ends the report, and cleans up.
finish() {
  local code=$?
  ((${#streams[@]} == 0)) || kill -- "${streams[@]}" 2>/dev/null || true
  if $json; then
    query error -cRs --arg resource "$scheduler" --argjson code "$code" --argjson waiting "$waiting" '{kind: "launcher", $resource}
      + if $code == 0 then {} else {(if $code == $waiting then "waiting" else "error" end):
        (split("\n")[0] // "the launcher exited with status \($code)")} end' >&3 || code=$failed
  fi
  rm -rf -- "$work"
  exit "$code"
}
