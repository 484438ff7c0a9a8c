# shellcheck shell=bash
# --- Command line ---

# Each row is NAME[=VALUE] and the help. Engines append their own rows, and list those that they lack in `unsupported`.
options=(
  'dry-run Show what would be done; --plan is an alias'
  'status Print the status of each app and job'
  'json Print the report as JSON lines, and the log on standard error'
  'rollback Restore the previous version of each NAME'
  'run Run the given jobs now'
  'exec Run the command after --, or a shell, in a task of an app'
  'tty Give that command a terminal'
  'drain=HOST Move all tasks away from an agent, and place no new ones there'
  'undrain=HOST Place tasks on that agent again'
  'logs Print the logs of an app or a job'
  'follow Keep printing new lines of the logs'
  'tail=LINES Print only the last lines of each log'
  'prune Remove the apps and jobs that are no longer declared, unless they have persistent volumes'
  'remove=ID Launch nothing, and prune only ID'
  'destroy=ID Delete the unused or unreachable instance ID, or let --prune or --remove delete the app ID, with its data'
  'allow-data-change=VOLUME Let an app start on other data in VOLUME'
  'restart=APP Replace the tasks of APP even if it has not changed'
  'instances=keep|set Keep the count of a scaled app until its declared count changes (default), or reset it'
  'wait=SECONDS Timeout for each job, and for each further task of an app to become healthy'
  'monitor=SECONDS Time for which an updated app must stay healthy (default: 10)'
  'no-rollback Leave a failed version in place'
  'force Override a deployment that is in progress'
  'adopt Claim declared apps and jobs that were created manually'
  'take-over Claim declared apps and jobs that belong to another cluster, environment or project'
  'scheduler=NAME Act only on this scheduler'
  'help Show this help and exit'
)
environment_help=''

mode=launch default_wait=600
plan=false json=false follow=false prune=false force=false adopt=false take_over=false no_rollback=false tty=false
arguments=() # the words after --
selected=() restarted=() removed=() destroyed=() # names or IDs
changeable_volumes=()
declare -A given=([instances]=keep [monitor]=10) # the values of the other options
given_address=''                                 # overrides the addresses of one scheduler

is_supported() { [[ " $unsupported " != *" ${1%%[= ]*} "* ]]; }

usage() {
  local row
  cat <<END
Usage: ${0##*/} [OPTION]... [NAME]... [-- ARGUMENT...]

Deploy $deployment_name to $server in dependency order, from the files next to this script. If NAMEs are given, only
those apps and jobs are deployed. The script is idempotent.

Options:
END
  for row in "${options[@]}"; do
    if is_supported "$row"; then printf '  --%-26s %s\n' "${row%% *}" "${row#* }"; fi
  done
  cat <<END
$environment_help
Names: ${workloads[*]%% *}
Exit status: 0 success, 1 failure, 2 could not run, 3 still in progress after --wait (default: $default_wait seconds).
END
}

usage_error() { die "$could_not_run" "$*; see --help"; }

# set_option NAME [VALUE]
set_option() {
  case $1 in
    help) usage && exit 0 ;;
    status | rollback | run | logs | exec | remove | drain | undrain)
      [[ $mode == launch || $mode == "$1" ]] || usage_error "--$mode and --$1 are mutually exclusive"
      mode=$1
      [[ $1 != *drain ]] || given[host]=$2
      [[ $1 != remove ]] || removed+=("$2") prune=true
      ;;
    restart) restarted+=("$2") ;;
    destroy) destroyed+=("$2") ;;
    allow-data-change) changeable_volumes+=("$2") ;;
    *) if (($# > 1)); then given[$1]=$2; else printf -v "${1//-/_}" true; fi ;;
  esac
}

parse_options() {
  local row option
  local -A takes_value=()
  for row in "${options[@]%% *}"; do
    if is_supported "$row"; then takes_value[--${row%%=*}]=${row//[^=]/}; fi
  done
  while (($# > 0)); do
    case $1 in
      -h) set_option help ;;
      --dry-run | --plan) plan=true ;;
      --) arguments=("${@:2}") && break ;;
      -*)
        option=${1%%=*}
        # `takes_value` is `=` for an option with a value, and empty for a flag.
        case ${takes_value[$option]-unknown}:$1 in
          :"$option") set_option "${option#--}" ;;
          =:*=*) set_option "${option#--}" "${1#*=}" ;;
          =:*)
            shift
            (($# > 0)) || usage_error "$option requires a value"
            set_option "${option#--}" "$1"
            ;;
          *) usage_error "unknown option $1" ;;
        esac
        ;;
      *) selected+=("$1") ;;
    esac
    shift
  done
}

check_options() {
  local one row only=${given[scheduler]-}
  local -A known=()
  for one in wait monitor tail; do
    [[ ${given[$one]-0} =~ ^[0-9]{1,9}$ ]] || usage_error "--$one requires a number, got ${given[$one]}"
    [[ -z ${given[$one]-} ]] || given[$one]=$((10#${given[$one]}))
  done
  [[ ${given[instances]} == @(keep|set) ]] || usage_error "--instances requires keep or set"
  [[ $mode != @(rollback|run|logs|exec) || ${#selected[@]} != 0 ]] || usage_error "--$mode requires a name"
  [[ $mode != remove || ${#selected[@]} == 0 ]] || usage_error "--remove launches nothing, so it takes no other names"
  [[ ${#arguments[@]} == 0 || $mode == exec ]] || { [[ $mode == run ]] && is_supported arguments; } ||
    usage_error "$server cannot pass arguments to a run; change the job's \`args\`, or run it on a host"
  [[ $mode == logs ]] || ! $follow || usage_error "--follow requires --logs"
  [[ -z $only || " ${schedulers[*]%% *} " == *" $only "* ]] || usage_error "unknown scheduler $only"
  for row in "${workloads[@]}"; do
    select_workload "$row"
    [[ ${only:-$scheduler} != "$scheduler" ]] || known+=(["$name"]=yes ["$id"]=yes)
  done
  for one in "${selected[@]}" "${restarted[@]}"; do
    [[ -n $one && -n ${known[$one]-} ]] || usage_error "unknown app or job $one${only:+ on $only}"
  done
}
