# shellcheck shell=bash
# The log and the JSON report. With --json, descriptor 3 receives the report, and everything else goes to the standard
# error.
import common/messages launcher/current launcher/engine launcher/json launcher/options launcher/process launcher/state

# The members of the current line that are not in state.sh.
notes=''
error=''          # why the app or job cannot be launched
claimable=''      # set if --take-over would overcome that
has_data=''       # set if an undeclared app stays because of its volumes
needed_volumes='' # those of an undeclared app whose data is not given up, one per line

reset_report() { notes='' error='' claimable='' has_data='' needed_volumes=''; }
set_notes() { notes=$1; }
set_error() { error=$1; }
mark_claimable() { claimable=yes; }
mark_has_data() { has_data=yes; }
set_needed_volumes() { needed_volumes=$1; }

begin_report() {
  if [[ -n $json ]]; then
    exec 3>&1 >&2
  fi
}

# Writes the report line of the current app or job to $work/line.
describe() {
  local -a members=(
    --arg kind "$kind" --arg scheduler "$scheduler" --arg id "$id" --arg method "$method" --arg health "$health"
    --arg summary "$summary" --arg drift "$drift" --arg notes "$notes" --arg error "$error"
    --arg last_run "$last_run" --arg next_run "$next_run" --arg changed_secrets "$changed_secrets"
  )
  if is_read_only && [[ $kind == app ]]; then
    members+=(--arg hosts "$hosts")
  fi
  members+=(--arg resource "$name" --arg has_data "$has_data" --arg claimable "$claimable")
  members+=(--arg needed_volumes "$needed_volumes")
  query changes -cRs "${members[@]}" launcher/describe.jq >"$work/line"
}

# Prints the pending action, unless the JSON report is the only output.
announce() {
  if [[ -n $json ]] && is_read_only; then
    return 0
  fi
  describe
  query line --arg mode "$mode" --arg prune "$prune" --arg dry_run "$dry_run" \
    --arg destroy "$(launch_option "--destroy=$id")" launcher/render.jq | print_lines ''
}

# Adds the current app or job to the JSON report.
report() {
  [[ -n $json ]] || return 0
  describe
  cat "$work/line" >&3
}

# end_report EXIT_STATUS
end_report() {
  [[ -n $json ]] || return 0
  query error -cRs --arg resource "$scheduler" --argjson code "$1" --argjson waiting "$waiting" \
    launcher/last_line.jq >&3
}
