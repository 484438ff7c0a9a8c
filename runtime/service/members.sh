# shellcheck shell=bash
# core/SERVICE-members.sh, which changes the membership of an ensemble.
import common/messages common/paths common/project common/report common/this_host docker/answers
import service/container/containers service/container/definition service/container/settings service/network/names
import service/begin

members=() # set by the script: the membership command and its first arguments, which run in the service's container

members_usage() {
  cat <<END
Usage: $script_name [--dry-run] [--json]

Change the membership of ensemble $service to the declared hosts: ${hosts[*]}.

Run this script on one current member. Changes are applied one at a time, and only while all remaining members are
healthy. To add a host, run core/$service.sh on it first. To remove a host, run this script first, and then
core/$service.sh --leave on that host, unless it is permanently lost.

Options:
  --dry-run  Show what would be done
  --json     Print a report as JSON, and the log on the standard error
  --help     Show this help and exit

Environment:
  HERD_HOST  Name of this host (default: the short host name)

Exit status: 0 success, 1 failure, 2 could not run, 3 another step is required first.
END
}

members_main() {
  local word operation=apply
  for word in "$@"; do
    case $word in
      --dry-run) operation=plan ;;
      --json) start_reports ;;
      --help | -h) members_usage && return ;;
      *) die "$could_not_run" "unknown option $word; see --help" ;;
    esac
  done
  load_project
  identify_service
  read_service_containers

  if [[ $operation == apply ]]; then
    require_running_member
    add_member_names
    run_members apply || return
    log "membership is up to date"
  elif [[ -n $report_fd ]]; then
    describe_members
  else
    require_running_member
    run_members plan || return
    log "no further changes"
  fi
}

require_running_member() {
  exists "$service" ||
    die "$could_not_run" "$service has no container on $host$(advice '; run this script on a current member' '')"
  require_managed "$service"
  is_running "$REPLY" ||
    die "$could_not_run" "$service is not running on this host ($(describe_state "$REPLY"));" \
      "$(advice 'run this script on a healthy member' "see \`herdc logs $(quoted "$service")\`")"
}

# Implements --dry-run with --json. A change that has to wait is part of the report, and no failure.
describe_members() {
  local id=${id_of[$service]-} status=0
  if [[ -z $id ]] || ! is_managed "$id" || ! is_running "$id"; then
    report_string action keep # only a running member knows the ensemble
    print_report members "$service"
    return 0
  fi
  run_members plan || status=$?
  ((status == waiting)) || return "$status"
}

# Lets this member resolve the declared members, even if its own script has not run yet.
add_member_names() {
  local member
  local -a entries=()
  name_networks
  [[ ${#joined_networks[@]} != 0 && -f ${path_of[names]/<service>/$service} ]] || return 0
  for member in "${hosts[@]}"; do
    entries+=("$member:$(address_of "$member")")
  done
  write_names_file keep "${entries[@]}"
}

# run_members apply|plan: runs the membership command, and returns its status. The command prints "add HOST ..." or
# "remove HOST ..." for each change, and ends with the reason if it exits with status 3.
run_members() {
  local output line verb name last_line='' seconds=60 status=0
  local -a lines=() joining=() leaving=()
  if [[ $1 == apply ]]; then
    seconds=3600 # a new member receives all data
  fi
  output=$(container_message "$seconds" exec "$service" "${members[@]}" "$1") || status=$?
  while IFS= read -r line; do
    [[ -n $line ]] || continue
    log "$line"
    last_line=$line
    read -r verb name _ <<<"$line"
    [[ $name =~ ^[A-Za-z0-9][A-Za-z0-9_.-]*$ ]] || continue
    case $verb in
      add) joining+=("$name") ;;
      remove) leaving+=("$name") ;;
      *) continue ;;
    esac
    lines+=("$line")
  done <<<"$output"
  ((status == 0 || status == waiting)) || return "$status"

  if ((status == waiting)); then
    report_string waiting "${last_line:-${members[0]} exited with status $status}"
  fi
  if ((${#lines[@]} > 0)); then
    report_string action update
    report_needs_planner 'its members change'
  else
    report_string action keep
  fi
  report_list changes "${lines[@]}"
  report_list joining "${joining[@]}"
  report_list leaving "${leaving[@]}"
  print_report members "$service"
  return "$status"
}
