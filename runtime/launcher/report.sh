# shellcheck shell=bash
# The log and the JSON report. With --json, descriptor 3 receives the report, and everything else goes to the standard
# error.
import common/messages common/report
import launcher/current launcher/engine launcher/json launcher/options launcher/process launcher/state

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

# Returns the lines of $work/changes in REPLY, without the names of the labels and annotations in which herdc keeps its
# own records.
describe_changes() {
  local line label='^(labels\.|Meta\[)org\.herdc\.([^]:]+)]?:(.*)' annotation=' [a-z.]+annotations\.herdc/([a-z]+):'
  REPLY=''
  while IFS= read -r line; do
    line=${line#$'\t'}
    if [[ $line =~ $label ]]; then
      line=${BASH_REMATCH[2]}:${BASH_REMATCH[3]}
    fi
    if [[ $line =~ $annotation ]]; then
      line=${line/"${BASH_REMATCH[0]}"/ ${BASH_REMATCH[1]}:}
    fi
    REPLY+=$line$'\n'
  done <"$work/changes"
}

# Succeeds if there are changes, and none of them can start another image.
keeps_images() {
  local line result=1
  while IFS= read -r line; do
    case $line in
      $'\t'*) result=0 ;;
      ?*) return 1 ;;
    esac
  done <"$work/changes"
  return "$result"
}

# --- The log ---

# Returns the result of --status in REPLY.
describe_status() {
  if [[ $health == absent ]]; then
    REPLY=absent
  elif [[ $method == keep ]]; then
    REPLY="${summary:-$health}, up to date"
  else
    REPLY="${summary:-$health}, out of date"
  fi
  if [[ $health == starting ]]; then
    REPLY+=', deployment in progress'
  fi
  REPLY+="${last_run:+; last run $last_run}${next_run:+; next run $next_run}"
}

# Returns what happens to an undeclared app or job in REPLY.
describe_removal() {
  if [[ -n $has_data ]]; then
    REPLY='keep: no longer declared, but has persistent volumes'
    REPLY+=" (--prune $(launch_option "--destroy=$id") deletes it and its data)"
  elif [[ -z $prune ]]; then
    REPLY='remove: no longer declared (--prune removes it)'
  else
    REPLY=remove${dry_run:+: no longer declared}
  fi
}

# Prints the pending action, unless the JSON report is the only output.
announce() {
  if [[ -n $json ]] && is_read_only; then
    return 0
  elif [[ $mode == status ]]; then
    describe_status
  elif [[ $method == remove ]]; then
    describe_removal
  else
    REPLY=$method
  fi
  print_lines '' <<<"$id: ${error:-$REPLY}"
  describe_changes
  print_lines '    ' <<<"$REPLY$drift"$'\n'"$notes"
}

# --- The JSON report ---

# report_items NAME SEPARATOR TEXT: adds the list of the items that are not empty.
report_items() {
  local -a items
  [[ -n $3 ]] || return 0
  IFS=$2$'\n' read -rd '' -a items <<<"$3" || true # there is no NUL byte
  report_list "$1" "${items[@]}"
}

# Adds the current app or job to the JSON report; see docs/reference/host-reports.md.
report() {
  local action=update
  [[ -n $json ]] || return 0
  report_string kind "$kind"
  report_string scheduler "$scheduler"
  report_string id "$id"
  if [[ $method == @(|keep|add|remove) ]]; then
    action=$method
  else
    report_string method "$method"
    if [[ $health == absent ]]; then
      action=add
    fi
  fi

  report_string health "$health"
  report_string summary "$summary"
  report_items drift $'\n' "$drift"
  report_items notes $'\n' "$notes"
  report_string error "$error"
  report_string last_run "$last_run"
  report_string next_run "$next_run"
  report_items changed_secrets $'\n' "${changed_secrets:+$(sort -u <<<"${changed_secrets// /$'\n'}")}"
  if is_read_only && [[ $kind == app ]]; then
    report_items hosts ' ' "$hosts"
  fi

  report_string resource "$name"
  if [[ -n $has_data ]]; then
    report_flag has_data
  fi
  if [[ -n $claimable ]]; then
    report_flag claimable
  fi
  report_items needed_volumes $'\n' "$needed_volumes"
  describe_changes
  report_items changes $'\n' "$REPLY"
  if keeps_images; then
    report_flag keeps_images
  fi
  report_string action "$action"
  take_report
  printf '%s\n' "$REPLY" >&3
}

# end_report EXIT_STATUS
end_report() {
  [[ -n $json ]] || return 0
  query error -cRs --arg resource "$scheduler" --argjson code "$1" --argjson waiting "$waiting" \
    launcher/last_line.jq >&3
}
