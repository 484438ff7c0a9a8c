# shellcheck shell=bash
# --- Ensemble membership ---

members=() # membership command and its first arguments; runs in the service's container

members_usage() {
  cat <<END
Usage: ${0##*/} [--dry-run] [--json]

Change the membership of ensemble $service to the declared hosts: ${hosts[*]}.

Run this script on one current member. Changes are applied one at a time, and only while all remaining members are
healthy. To add a host, run core/$service.sh on it first. To remove a host, run this script first, and then
core/$service.sh --leave on that host, unless it is permanently lost.

Options:
  --dry-run  Show what would be done; --plan is an alias
  --json     Print a report as JSON, and the log on the standard error
  --help     Show this help and exit

Environment:
  HERD_HOST  Name of this host (default: the short host name)

Exit status: 0 success, 1 failure, 2 could not run, 3 another step is required first.
END
}

members_main() {
  local word operation=apply code=0
  for word in "$@"; do
    case $word in
      --dry-run | --plan) operation=plan ;;
      --json) start_reports ;;
      --help | -h) members_usage && return ;;
      *) die "$could_not_run" "unknown option $word; see --help" ;;
    esac
  done
  find_host
  require_docker
  identify_service "$service"
  list_containers
  ! exists "$service" || inspect "$service"
  if [[ -n $report_fd && $operation == plan ]] && ! { [[ $live_state == running ]] && is_managed; }; then
    report_string action keep # only a running member knows the ensemble
    print_report members "$service"
    return
  fi
  exists "$service" || die "$could_not_run" "$service has no container on $host; run this script on a current member"
  require_managed "$service"
  [[ $live_state == running ]] || die "$could_not_run" "$service is not running on this host ($(describe_state)); run this script on a healthy member"
  [[ $operation == plan ]] || add_member_names
  run_members "$operation" || code=$?
  ((code != 0)) || log "$([[ $operation == plan ]] && echo 'no further changes' || echo 'membership is up to date')"
  [[ -n $report_fd && $operation == plan && $code == "$waiting" ]] || return "$code"
}

# Runs the membership command. It prints "add HOST ..." or "remove HOST ..." for each change, and ends with the reason
# if it exits with status 3.
run_members() { # OPERATION
  local text verb name last='' code=0
  local -a joining=() leaving=()
  action=keep
  shopt -s lastpipe
  docker exec "$service" "${members[@]}" "$1" 2>&1 </dev/null | while IFS= read -r text; do
    log "$text"
    last=$text
    read -r verb name _ <<<"$text"
    case $verb in
      add) joining+=("$name") ;;
      remove) leaving+=("$name") ;;
      *) continue ;;
    esac
    action=update changes+=("$text")
  done || code=$?
  ((code == 0 || code == waiting)) || return "$code"
  ((code == 0)) || report_string waiting "${last:-${members[0]} exited with status $code}"
  report_string action "$action"
  report_list changes "${changes[@]}"
  report_list joining "${joining[@]}"
  report_list leaving "${leaving[@]}"
  print_report members "$service"
  return "$code"
}
