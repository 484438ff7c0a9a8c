# shellcheck shell=bash
# --- Command line ---

mode=launch
planning=false
prune=false
adopt=false
wait_seconds=60
given_name=''
removed=() # the only undeclared jobs to remove
given_chronos=${HERD_CHRONOS-}
given_marathon=${HERD_MARATHON-}
chronos_credentials=''
marathon_credentials=''
declare -A selected=()

usage() {
  cat <<END
Usage: ${0##*/} [--plan | --status | --run] [OPTION]... [JOB]...

Deploy the jobs of cluster $cluster to Chronos, parents first, from the JSON files next to this script. If JOBs are
given, only those and their parents are deployed. The script is idempotent, and deploying a job does not run it.

Options:
  --plan                       Show what would be done (dry run)
  --status                     Print the last result and the next run of each job
  --run                        Queue a run of the given jobs now
  --prune                      Remove this cluster's jobs that are no longer declared, and kill their tasks
  --remove=JOB                 Launch nothing, and remove only this job, which is no longer declared
  --adopt                      Take over a job that was created manually
  --wait SECONDS               Timeout for Chronos to apply each change (default: $wait_seconds)
  --scheduler NAME             Act only on this Chronos app
  --chronos URL                Use this Chronos address (default: \$HERD_CHRONOS, or the tasks that Marathon lists)
  --marathon URL               Use this Marathon address (default: \$HERD_MARATHON, or the declared addresses)
  --credentials FILE           Read user:password for Chronos from FILE, which must be accessible only to its owner
  --marathon-credentials FILE  Read user:password for Marathon from FILE
  --help                       Show this help and exit

Jobs: ${jobs[*]%% *}
Exit status: 0 success, 1 failure, 2 could not run, 3 timed out.
END
}

parse_options() {
  while (($# > 0)); do
    case $1 in
      --plan | --dry-run) planning=true ;;
      --status | --run)
        [[ $mode == launch ]] || die "$could_not_run" "--$mode and $1 are mutually exclusive"
        mode=${1#--}
        ;;
      --prune | --adopt) printf -v "${1#--}" true ;;
      --wait | --remove | --scheduler | --chronos | --marathon | --credentials | --marathon-credentials)
        (($# > 1)) || die "$could_not_run" "$1 requires a value"
        set -- "" "$1=$2" "${@:3}"
        ;;
      --wait=*) wait_seconds=${1#*=} ;;
      --remove=*) removed+=("${1#*=}") prune=true ;;
      --scheduler=*) given_name=${1#*=} ;;
      --chronos=*) given_chronos=${1#*=} ;;
      --marathon=*) given_marathon=${1#*=} ;;
      --credentials=*) chronos_credentials=${1#*=} ;;
      --marathon-credentials=*) marathon_credentials=${1#*=} ;;
      --help | -h) usage && exit 0 ;;
      -*) die "$could_not_run" "unknown option $1; see --help" ;;
      *)
        [[ " ${jobs[*]%% *} " == *" $1 "* && $1 != *' '* ]] || die "$could_not_run" "unknown job $1; see --help"
        selected[$1]=yes
        ;;
    esac
    shift
  done
}

check_options() {
  local url
  [[ $wait_seconds =~ ^[0-9]{1,5}$ ]] || die "$could_not_run" "--wait requires a number of seconds, got $wait_seconds"
  wait_seconds=$((10#$wait_seconds))
  for url in "$given_chronos" "$given_marathon"; do
    [[ $url =~ ^$|^https?://[^/@]+/?$ ]] || die "$could_not_run" "an address must be http://HOST:PORT; pass credentials in a file"
  done
  if [[ $mode == run ]] && { $planning || ((${#selected[@]} == 0)); }; then
    die "$could_not_run" "--run requires the names of jobs, and has no dry run; see --help"
  fi
  if ((${#removed[@]})) && [[ $mode != launch || ${#selected[@]} != 0 ]]; then
    die "$could_not_run" "--remove cannot be combined with --status, --run or the names of jobs"
  fi
  [[ -z $given_name || " ${schedulers[*]%% *} " == *" $given_name "* ]] || die "$could_not_run" "unknown scheduler $given_name"
  for credentials in "$marathon_credentials" "$chronos_credentials"; do check_credentials; done
}

# Selects the ancestors of the selected jobs too. With their old parents, the new ones could form a cycle.
select_parents() {
  local i parent
  for ((i = ${#jobs[@]} - 1; i >= 0; i--)); do
    [[ -n ${selected[${jobs[i]% *}]-} ]] || continue
    for parent in $(jq -r '.parents[]?' "$directory/${jobs[i]% *}.json"); do selected[$parent]=yes; done
  done
}

# find_chronos ID PORT_INDEX [MARATHON_URL]...: sets `addresses` to the tasks of a Chronos app.
find_chronos() {
  if [[ -n $given_chronos ]]; then
    addresses=("${given_chronos%/}")
  else
    server=Marathon credentials=$marathon_credentials addresses=("${@:3}")
    [[ -z $given_marathon ]] || addresses=("${given_marathon%/}")
    ((${#addresses[@]})) || die "$could_not_run" "the address of Chronos is unknown; pass --chronos http://HOST:PORT"
    api_get "/v2/apps$1" '.app.id | type == "string"'
    # shellcheck disable=SC2016 # the variable is jq's
    mapfile -t addresses < <(query_response --argjson i "$2" '.app.tasks[]? | "http://\(.host):\(.ports[$i])"' 2>/dev/null)
    ((${#addresses[@]})) || die "$could_not_run" "Marathon runs no task of $1; run marathon/launch.sh first"
  fi
  server=Chronos credentials=$chronos_credentials
}

# Prints the selected jobs of the current Chronos.
selected_jobs() {
  local row
  for row in "${jobs[@]}"; do
    [[ ${row#* } == "$scheduler" ]] || continue
    if ((${#selected[@]} == 0)) || [[ -n ${selected[${row% *}]-} ]]; then echo "${row% *}"; fi
  done
}

launch_main() {
  local row names worst=$converged
  local -a words used=()
  parse_options "$@"
  check_options
  require_programs
  make_work_directory
  [[ $mode != launch ]] || select_parents
  # Without a selection, a Chronos that has no declared jobs is searched for undeclared ones.
  for row in "${schedulers[@]}"; do
    scheduler=${row%% *}
    [[ -z $given_name || $scheduler == "$given_name" ]] || continue
    if [[ -n $(selected_jobs) ]]; then
      used+=("$row")
    elif [[ $mode == launch && ${#selected[@]} == 0 && (-z $given_chronos || -n $given_name || ${#schedulers[@]} == 1) ]]; then
      used+=("$row")
    fi
  done
  [[ -z $given_chronos || ${#used[@]} == 1 ]] ||
    die "$could_not_run" "--chronos applies to one Chronos, but the jobs run on several; select jobs by name"
  for row in "${used[@]}"; do
    read -ra words <<<"$row"
    scheduler=${words[0]} names=$(selected_jobs)
    ((${#removed[@]} == 0)) || names=''
    find_chronos "${words[@]:1}"
    fetch_jobs
    for name in $names; do
      case $mode in
        launch) if require_pins "$name"; then launch; else worst=$failed; fi ;;
        status) status_of || worst=$failed ;;
        run) run_now ;;
      esac
    done
    [[ $mode != launch || ${#selected[@]} != 0 ]] || remove_undeclared
  done
  return "$worst"
}
