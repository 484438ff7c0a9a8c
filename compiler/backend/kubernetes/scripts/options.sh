# shellcheck shell=bash
# --- Command line ---

usage() {
  cat <<END
Usage: ${0##*/} [--plan | --status | --rollback] [OPTION]... [NAME]...
       ${0##*/} --run JOB
       ${0##*/} --logs NAME [--follow] [--tail N]

Deploy the apps and jobs of cluster $cluster to Kubernetes in dependency order, from the manifests next to this script.
If NAMEs are given, only those are deployed. The script is idempotent.

Options:
  --plan               Show what would be done (dry run)
  --status             Print the status of each app and job
  --rollback           Restore the previous pods of the given apps
  --run                Run a deployed job now, and print its output
  --logs               Print the logs of an app or a job
  --follow             Keep printing new lines of the logs
  --tail N             Print only the last N lines of each log
  --prune              Remove this cluster's apps and jobs that are no longer declared, unless they have persistent volumes
  --remove=ID          Like --prune, but remove only ID and deploy nothing
  --destroy=ID         Let --prune or --remove remove the app ID, which deletes the data in its persistent volumes
  --restart=APP        Replace the pods of APP even if it has not changed
  --instances=keep     Keep the instance count of scaled apps, unless the declared count has changed (default)
  --instances=set      Reset the instance count to the declared value
  --wait SECONDS       Timeout for each app to become healthy, and for each job to finish (default: $wait_seconds)
  --adopt              Take over objects that were created manually
  --scheduler NAME     Act only on this \`kubernetes\` declaration
  --help               Show this help and exit

Environment:
  KUBECONFIG           Configuration of kubectl, which must have the declared contexts
  HERD_SECRETS         Directory with one file for each secret, named after the secret

Apps and jobs:$(for row in "${workloads[@]}"; do select_row "$row" && printf ' %s' "$name"; done)
Exit status: 0 success, 1 failure, 2 could not run, 3 timed out while a deployment is in progress.
END
}

mode=launch planning=false prune=false adopt=false follow=false
instances=keep wait_seconds=600 tail=-1 only_scheduler=''
selected=() restarted=() destroyed=() removed=()

set_mode() {
  [[ $mode == launch || $mode == "$1" ]] || die "$could_not_run" "--$mode and --$1 are mutually exclusive"
  mode=$1
}

parse_options() {
  while (($# > 0)); do
    case $1 in
      --plan | --dry-run) planning=true ;;
      --status | --rollback | --run | --logs) set_mode "${1#--}" ;;
      --prune | --adopt | --follow) printf -v "${1#--}" true ;;
      --instances=keep | --instances=set) instances=${1#*=} ;;
      --wait | --restart | --destroy | --remove | --instances | --scheduler | --tail)
        (($# > 1)) || die "$could_not_run" "$1 requires a value"
        set -- "" "$1=$2" "${@:3}"
        ;;
      --restart=*) restarted+=("${1#*=}") ;;
      --destroy=*) destroyed+=("${1#*=}") ;;
      --remove=*) set_mode remove && prune=true removed+=("${1#*=}") ;;
      --wait=*) wait_seconds=${1#*=} ;;
      --tail=*) tail=${1#*=} ;;
      --scheduler=*) only_scheduler=${1#*=} ;;
      --help | -h) usage && exit 0 ;;
      -*) die "$could_not_run" "unknown option $1; see --help" ;;
      *) selected+=("$1") ;;
    esac
    shift
  done
  check_options
}

check_options() {
  local one row
  [[ $wait_seconds =~ ^[0-9]{1,9}$ ]] || die "$could_not_run" "--wait requires a number of seconds, got $wait_seconds"
  wait_seconds=$((10#$wait_seconds))
  [[ $tail =~ ^(-1|[0-9]{1,9})$ ]] || die "$could_not_run" "--tail requires a number of lines, got $tail"
  [[ -z $only_scheduler || -n ${namespaces[$only_scheduler]-} ]] || die "$could_not_run" "unknown scheduler $only_scheduler"
  if [[ $mode =~ ^(rollback|run|logs)$ && ${#selected[@]} == 0 ]]; then
    die "$could_not_run" "--$mode requires a name; see --help"
  fi
  for one in "${selected[@]}" "${restarted[@]}"; do
    for row in "${workloads[@]}"; do
      if select_row "$row" && is_listed "$one"; then continue 2; fi
    done
    die "$could_not_run" "unknown app or job $one; see --help"
  done
}

# is_listed WORD...: returns whether one of the words is the name or the ID of the current app or job.
is_listed() { [[ " $* " == *" $name "* || " $* " == *" $id "* ]]; }

# select_row ROW: makes a row of `workloads` the current app or job. Fails if it belongs to another scheduler.
select_row() {
  [[ -z $only_scheduler || ${1%% *} == "$only_scheduler" ]] || return 1
  read -r scheduler folder name keys <<<"$1"
  id=$scheduler/$name instance=${name//[._]/-}
}

launch_main() {
  local row code worst=$converged
  parse_options "$@"
  require_kubectl
  make_work_directory
  for row in "${workloads[@]}"; do
    if [[ $mode == remove ]] || ! select_row "$row"; then continue; fi
    ((${#selected[@]} == 0)) || is_listed "${selected[@]}" || continue
    if [[ $mode == launch ]] && ! require_pins "$name"; then
      worst=$failed
      continue
    fi
    connect
    deadline=$((SECONDS + wait_seconds)) code=$converged
    "command_$mode"
    ((code == converged || worst == failed)) || worst=$code
  done
  if [[ $mode == remove || ($mode == launch && ${#selected[@]} == 0) ]]; then
    for scheduler in "${schedulers[@]}"; do
      if [[ ${only_scheduler:-$scheduler} == "$scheduler" ]]; then remove_undeclared; fi
    done
  fi
  return "$worst"
}
