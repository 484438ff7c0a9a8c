# shellcheck shell=bash
# --- Ensemble membership ---

members=() # membership command and its first arguments; runs in the service's container

members_usage() {
  cat <<END
Usage: ${0##*/} [--plan]

Change the membership of ensemble $service to the declared hosts: ${hosts[*]}.

Run this script on one current member. Changes are applied one at a time, and only while all remaining members are
healthy. To add a host, run core/$service.sh on it first. To remove a host, run this script first, and then
core/$service.sh --leave on that host, unless it is permanently lost.

Options:
  --plan     Show what would be done (dry run)
  --help     Show this help and exit

Environment:
  HERD_HOST  Name of this host (default: the short host name)

Exit status: 0 success, 1 failure, 2 could not run, 3 another step is required first.
END
}

members_main() {
  local operation=apply code=0
  case ${1-} in
    '') ;;
    --plan) operation=plan ;;
    --help | -h) members_usage && return ;;
    *) die "$could_not_run" "unknown option $1; see --help" ;;
  esac
  find_host
  require_docker
  list_containers
  exists "$service" || die "$could_not_run" "$service has no container on $host; run this script on a current member"
  require_managed "$service"
  [[ $live_state == running ]] || die "$could_not_run" "$service is not running on this host ($(describe_state)); run this script on a healthy member"
  [[ $operation == plan ]] || update_container_hosts
  docker exec "$service" "${members[@]}" "$operation" 2>&1 </dev/null | print_members || code=$?
  ((code != 0)) || log "$([[ $operation == plan ]] && echo 'no further changes' || echo 'membership is up to date')"
  return "$code"
}

print_members() {
  local text
  while IFS= read -r text; do log "$text"; done
}
