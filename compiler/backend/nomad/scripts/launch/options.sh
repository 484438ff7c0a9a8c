# shellcheck shell=bash
# --- Command line ---

mode=launch
instances=keep
wait_seconds=600
planning=false prune=false force=false adopt=false follow=false
tail_lines='' given_scheduler=''
declare -A selected=() restarted=() destroyed=() removed=() # sets of names
declare -A scheduler_of=()                                  # the Nomad service of each app and job
directory=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
exit_status=$converged

usage() {
  cat <<END
Usage: ${0##*/} [--plan | --status | --rollback | --run | --logs] [OPTION]... [NAME]...

Deploy the apps and jobs of cluster $cluster to Nomad in dependency order, from the JSON files next to this script. If
NAMEs are given, only those are deployed. The script is idempotent. An update that fails is rolled back.

Options:
  --plan             Show what would be done (dry run)
  --status           Print the status of each app and job
  --rollback         Restore the previous configuration of the given apps or jobs
  --run              Run the given jobs now, and wait until they end
  --logs             Print the output of an app or a job; accepts --follow and --tail LINES
  --prune            Remove this cluster's jobs that are no longer declared, unless they have persistent volumes
  --remove=NAME      Launch nothing, and prune only NAME
  --destroy=NAME     Let --prune remove the app NAME, which deletes the data in its persistent volumes
  --restart=APP      Replace the tasks of APP even if it has not changed
  --instances=keep   Keep the count of a manually scaled app until its declared count changes (default)
  --instances=set    Reset the instance count to the declared value
  --wait SECONDS     Timeout for each app to become healthy, and for each job to end (default: $wait_seconds)
  --force            Override a deployment that is in progress
  --adopt            Take over a job that was registered manually
  --scheduler NAME   Act only on this Nomad service
  --help             Show this help and exit

Environment:
  HERD_SECRETS       Directory with one file for each secret
  NOMAD_ADDR, NOMAD_TOKEN, NOMAD_CACERT, NOMAD_CLIENT_CERT, NOMAD_CLIENT_KEY, NOMAD_TLS_SERVER_NAME
                     As for the nomad command (default: the addresses and secrets of the Nomad service)

Names: ${workloads[*]%% *}
Exit status: 0 success, 1 failure, 2 could not run, 3 timed out while a deployment is in progress.
END
}

parse_options() {
  while (($# > 0)); do
    case $1 in
      --plan | --dry-run) planning=true ;;
      --status | --rollback | --run | --logs)
        [[ $mode == launch || $mode == "${1#--}" ]] || die "$could_not_run" "--$mode and $1 are mutually exclusive"
        mode=${1#--}
        ;;
      --prune | --force | --adopt | --follow) printf -v "${1#--}" true ;;
      --instances=keep | --instances=set) instances=${1#*=} ;;
      --wait | --restart | --destroy | --remove | --scheduler | --instances | --tail)
        (($# > 1)) || die "$could_not_run" "$1 requires a value"
        set -- "" "$1=$2" "${@:3}"
        ;;
      --restart=?*) restarted[${1#*=}]=yes ;;
      --destroy=?*) destroyed[${1#*=}]=yes ;;
      --remove=?*) removed[${1#*=}]=yes prune=true ;;
      --wait=*) wait_seconds=${1#*=} ;;
      --tail=*) tail_lines=${1#*=} ;;
      --scheduler=*) given_scheduler=${1#*=} ;;
      --help | -h) usage && exit 0 ;;
      -* | '') die "$could_not_run" "unknown option $1; see --help" ;;
      *) selected[$1]=yes ;;
    esac
    shift
  done
}

check_options() {
  local row one
  [[ $wait_seconds =~ ^[0-9]{1,5}$ ]] || die "$could_not_run" "--wait requires a number of seconds, got $wait_seconds"
  wait_seconds=$((10#$wait_seconds))
  [[ $tail_lines =~ ^[0-9]*$ ]] || die "$could_not_run" "--tail requires a number of lines, got $tail_lines"
  [[ $mode == @(launch|status) ]] || ((${#selected[@]})) || die "$could_not_run" "--$mode requires a name; see --help"
  [[ $mode != run ]] || ! $planning || die "$could_not_run" "--run and --plan are mutually exclusive"
  [[ $mode == logs ]] || ! $follow || die "$could_not_run" "--follow requires --logs"
  ((${#removed[@]} == 0 || ${#selected[@]} == 0)) || die "$could_not_run" "--remove launches nothing, so it takes no other names"
  for row in "${workloads[@]}"; do
    one=${row#* }
    scheduler_of[${row%% *}]=${one%% *}
  done
  for one in "${!selected[@]}" "${!restarted[@]}"; do
    [[ -n ${scheduler_of[$one]-} ]] || die "$could_not_run" "unknown app or job $one; see --help"
    [[ ${given_scheduler:-${scheduler_of[$one]}} == "${scheduler_of[$one]}" ]] ||
      die "$could_not_run" "$one does not run on $given_scheduler"
  done
  if [[ -n $given_scheduler ]]; then
    [[ " ${schedulers[*]%% *} " == *" $given_scheduler "* ]] || die "$could_not_run" "unknown Nomad service $given_scheduler"
  elif [[ -n ${NOMAD_ADDR-} ]] && ((${#schedulers[@]} > 1)); then
    die "$could_not_run" "NOMAD_ADDR applies to one Nomad service; select it with --scheduler"
  fi
}

# raise STATUS: records a result. A failure takes precedence over a timeout.
raise() { ((exit_status == failed)) || exit_status=$1; }

run_command() {
  deadline=$((SECONDS + wait_seconds))
  case $mode in
    launch)
      if ! require_pins "$name"; then raise "$failed"; elif [[ $kind == app ]]; then launch_app; else launch_job; fi
      ;;
    status) status_of ;;
    rollback) rollback ;;
    run) run_job ;;
    logs) logs_of ;;
  esac
}

# handle_scheduler ROW: runs the command for the selected apps and jobs of one Nomad service.
handle_scheduler() {
  local row
  local -a rows=() words
  for row in "${workloads[@]}"; do
    [[ ${scheduler_of[${row%% *}]} == "${1%% *}" && ${#removed[@]} == 0 ]] || continue
    if ((${#selected[@]} == 0)) || [[ -n ${selected[${row%% *}]-} ]]; then rows+=("$row"); fi
  done
  ((${#rows[@]} > 0 || ${#selected[@]} == 0)) || return 0
  connect "$1"
  for row in "${rows[@]}"; do
    read -ra words <<<"$row"
    select_workload "${words[@]}"
    run_command
  done
  if [[ $mode == launch ]] && ((${#selected[@]} == 0)); then remove_undeclared; fi
}

launch_main() {
  local entry
  parse_options "$@"
  check_options
  require_programs
  make_work_directory
  for entry in "${schedulers[@]}"; do
    [[ ${given_scheduler:-${entry%% *}} != "${entry%% *}" ]] || handle_scheduler "$entry"
  done
  return "$exit_status"
}
