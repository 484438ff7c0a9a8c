# shellcheck shell=bash
# The command line of a launcher.
import common/messages launcher/engine launcher/process launcher/tables

# Each row is NAME[=VALUE] and the help.
options=(
  'dry-run Show what would be done'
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
  'since=TIME Print only the lines since a time in the format of RFC 3339'
  'timestamps Print the time of each line'
  'previous=1 Print the logs of the containers before their last restart'
  'prune Remove the apps and jobs that are no longer declared, unless they have persistent volumes'
  'remove=ID Launch nothing, and prune only ID'
  'destroy=ID Delete the unused or unreachable instance ID, or let --prune or --remove delete app ID, with its data'
  'allow-data-change=VOLUME Let an app start on other data in VOLUME'
  'restart=APP Replace the tasks of APP even if it has not changed'
  'instances=keep|set Keep the count of a scaled app until its declared count changes (default), or reset it'
  'wait=SECONDS Timeout for each job, and for each further task of an app to become healthy'
  'monitor=SECONDS Time for which an updated app must stay healthy (default: 10)'
  'no-rollback=APP Leave a failed version of APP in place'
  'force=APP Override a deployment of APP that is in progress, and do not test whether its agents answer'
  'adopt=NAME Claim a declared app or job that was created manually'
  'take-over=OWNER Claim the declared apps and jobs of OWNER, which is another cluster, environment or project'
  'scheduler=NAME Act only on this scheduler'
  'help Show this help and exit'
)
unsupported=()      # the options that the engine lacks, and `arguments` if it cannot pass those to a run
environment_help='' # the engine's paragraph in the help
default_wait=600

mode=launch # or the name of the option that selects another command

# The options without a value.
dry_run='' json='' follow='' timestamps='' prune='' tty=''

arguments=()                                     # the words after --
selected=() restarted=() removed=() destroyed=() # names or IDs
forced=() adopted=() without_rollback=()         # likewise
changeable_volumes=()
former_owners=()                                  # from --take-over
declare -gA given=([instances]=keep [monitor]=10) # the values of the other options
given_address=''                                  # overrides the addresses of one scheduler

declare -gA selected_words=() # has the key =WORD for each of `selected`, which may name thousands of apps

# --- For engines ---

add_options() { options+=("$@"); }
remove_options() { unsupported+=("$@"); }
set_environment_help() { environment_help=$1; }
set_default_wait() { default_wait=$1; }
set_given_address() { given_address=$1; }

# select_also WORD
select_also() {
  selected+=("$1")
  selected_words["=$1"]=yes
}

# --- For the commands ---

is_read_only() { [[ -n $dry_run || $mode == status ]]; }

# Turns a launch that has failed into a rollback.
switch_to_rollback() { mode=rollback; }

# --- Parsing ---

# is_supported ROW
is_supported() { [[ " ${unsupported[*]} " != *" ${1%%[= ]*} "* ]]; }

usage() {
  local row
  cat <<END
Usage: $script_name [OPTION]... [NAME]... [-- ARGUMENT...]

Deploy $deployment_name to $server in dependency order, from the files next to this script. If NAMEs are given, only
those apps and jobs are deployed. The script is idempotent.

Options:
END
  for row in "${options[@]}"; do
    if is_supported "$row"; then
      printf '  --%-26s %s\n' "${row%% *}" "${row#* }"
    fi
  done
  cat <<END
$environment_help
Names: ${workloads[*]%% *}
Exit status: 0 success, 1 failure, 2 could not run, 3 still in progress after --wait (default: $default_wait seconds).
END
}

usage_error() { abort "$could_not_run" "$*$(advice '; see --help' '')"; }

# set_option NAME [VALUE]
set_option() {
  local option=$1 value=${2-}
  case $option in
    status | rollback | run | logs | exec | remove | drain | undrain)
      [[ $mode == launch || $mode == "$option" ]] || usage_error "--$mode and --$option are mutually exclusive"
      mode=$option
      ;;&
    status | rollback | run | logs | exec) ;;
    drain | undrain) given[host]=$value ;;
    remove) removed+=("$value") prune=yes ;;
    restart) restarted+=("$value") ;;
    force) forced+=("$value") ;;
    adopt) adopted+=("$value") ;;
    take-over) former_owners+=("$value") ;;
    no-rollback) without_rollback+=("$value") ;;
    destroy) destroyed+=("$value") ;;
    allow-data-change) changeable_volumes+=("$value") ;;
    help) usage && exit 0 ;;
    *)
      if (($# > 1)); then
        given[$option]=$value
      else
        printf -v "${option//-/_}" yes
      fi
      ;;
  esac
}

# parse_options ARG...
parse_options() {
  local row option
  local -A takes_value=() # `=` for an option with a value, and empty for a flag
  for row in "${options[@]%% *}"; do
    if is_supported "$row"; then
      takes_value["--${row%%=*}"]=${row//[^=]/}
    fi
  done

  while (($# > 0)); do
    case $1 in
      -h) set_option help ;;
      --) arguments=("${@:2}") && break ;;
      -*)
        option=${1%%=*}
        case ${takes_value[$option]-unknown}:$1 in
          :"$option") set_option "${option#--}" ;;
          =:*=*) set_option "${option#--}" "${1#*=}" ;;
          =:*)
            shift
            (($# > 0)) || usage_error "$option requires a value"
            set_option "${option#--}" "$1"
            ;;
          unknown:*)
            is_supported "${option#--}" || usage_error "$server does not support $option"
            ;&
          *) usage_error "unknown option $1" ;;
        esac
        ;;
      *) select_also "$1" ;;
    esac
    shift
  done
}

# Exits if the options have invalid values, or do not fit together.
check_options() {
  local option only=${given[scheduler]-}
  for option in wait monitor tail; do
    [[ ${given[$option]-0} =~ ^[0-9]{1,9}$ ]] || usage_error "--$option requires a number, got ${given[$option]}"
    if [[ -n ${given[$option]-} ]]; then
      given[$option]=$((10#${given[$option]}))
    fi
  done
  [[ ${given[instances]} == @(keep|set) ]] || usage_error "--instances requires keep or set"
  [[ $mode != @(rollback|run|logs|exec) || ${#selected[@]} != 0 ]] || usage_error "--$mode requires a name"
  [[ $mode != remove || ${#selected[@]} == 0 ]] || usage_error "--remove launches nothing, so it takes no other names"
  [[ ${#arguments[@]} == 0 || $mode == exec ]] || { [[ $mode == run ]] && is_supported arguments; } ||
    usage_error "$server cannot pass arguments to a run; change the job's \`args\`, or run it on a host"
  [[ $mode == logs || -z $follow$timestamps${given[since]-}${given[previous]-} ]] ||
    usage_error "--follow, --since, --timestamps and --previous require --logs"
  [[ ${given[previous]-1} == 1 ]] || usage_error "$server keeps the log of only one previous container"
  [[ -z $only || " ${schedulers[*]%% *} " == *" $only "* ]] || usage_error "unknown scheduler $only"
}
