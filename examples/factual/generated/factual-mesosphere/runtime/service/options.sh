# shellcheck shell=bash
# The options that the scripts of services, jobs and groups share. main.sh has their help text.
import common/lists common/messages common/report

declare -gA options=(
  # The other modes are help, plan, status, describe, print, images, pull, surge, end_surge, execute, stop, leave,
  # break_lock, receive and test.
  [mode]=up
  [wait]=60 # in seconds
  [gate_wait]=''
  [restart]='' # the ID of a requested restart
  [adopt]=''   # `yes`, or `any` if there need not be a container to adopt
  [trial]=''   # start, brief or judge
  [receive]='' # the path in the container
  [last_success]=''
  [moving]=''
  [skip_test]=''
  [start]=''
  [force]=''
  [checks]=''
  [require_peers]=''
  [keep_surge]=''
  [init_volume]=''
  [allow_init_change]=''
  [rm]=''
  [tty]=''
)
allowed_volumes=()      # from --allow-data-change
restored_storage=()     # from --restoring
dropped_mounts=()       # from --drop-mount
discarded_containers=() # from --discard-changes
further_args=()         # the words after `--`

# parse_options WORD...: sets the variables above, or exits.
parse_options() {
  local is_dry_run=''
  while (($# > 0)); do
    case $1 in
      --help | -h)
        options[mode]=help
        return 0
        ;;
      --)
        further_args=("${@:2}")
        break
        ;;
      --wait)
        parse_seconds wait --wait "${2-}"
        shift
        ;;
      --dry-run) is_dry_run=yes ;;
      *) parse_option "$1" ;;
    esac
    shift
  done

  if [[ -n $is_dry_run && ! ${options[mode]} =~ ^(status|print)$ ]]; then
    options[mode]=plan
  fi
  # With --json, --dry-run and --status print the same report. Only the first one may compare newly delivered secrets.
  if [[ -n $report_fd && ${options[mode]} == status ]]; then
    unset HERD_SECRETS
  fi
  if [[ -n $report_fd && ${options[mode]} =~ ^(plan|status)$ ]]; then
    options[mode]=describe
  fi
}

# parse_option WORD: handles an option that consists of one word.
parse_option() {
  local value=${1#*=}
  case $1 in
    --status | --print | --images | --pull | --surge | --stop | --leave | --test) options[mode]=${1#--} ;;
    --end-surge) options[mode]=end_surge ;;
    --exec) options[mode]=execute ;;
    --break-lock) options[mode]=break_lock ;;
    --json) start_reports ;;
    --wait=*) parse_seconds wait --wait "$value" ;;
    --gate-wait=*) parse_seconds gate_wait --gate-wait "$value" ;;
    --restart) options[restart]=$(date +%s%N) ;;
    --restart=?*) options[restart]=$value ;;
    --adopt) options[adopt]=yes ;;
    --adopt=any) options[adopt]=any ;;
    --trial=start | --trial=brief | --trial=judge) options[trial]=$value ;;
    --receive=/*) options[mode]=receive options[receive]=$value ;;
    --skip-test) options[skip_test]=yes ;;
    --moving) options[moving]=yes ;;
    --restoring=?*) restored_storage+=("$value") ;;
    --last-success=*) options[last_success]=$value ;;
    --start) options[start]=yes ;;
    --checks) options[checks]=yes ;;
    --force) options[force]=yes ;;
    --require-peers) options[require_peers]=yes ;;
    --keep-surge) options[keep_surge]=yes ;;
    --init-volume) options[init_volume]=yes ;;
    --allow-init-change) options[allow_init_change]=yes ;;
    --rm) options[rm]=yes ;;
    --tty) options[tty]=yes ;;
    --allow-data-change=?*) allowed_volumes+=("$value") ;;
    --drop-mount=?*) dropped_mounts+=("$value") ;;
    --discard-changes=?*) discarded_containers+=("$value") ;;
    *) die "$could_not_run" "unknown option $1; see --help" ;;
  esac
}

# parse_seconds KEY OPTION VALUE: sets an element of `options`.
parse_seconds() {
  local key=$1 option=$2 value=$3
  [[ $value =~ ^[0-9]{1,5}$ ]] || die "$could_not_run" "$option requires a number of seconds, got $value"
  options[$key]=$((10#$value))
}

# may_be_empty STORAGE: tests whether the user knows that a volume has lost its data.
may_be_empty() {
  if [[ -z ${options[init_volume]} ]]; then
    is_listed "$1" "${restored_storage[@]}"
  fi
}

# Makes this run wait for the container's health as usual.
forbid_trial() { options[trial]=''; }

# Exits if there are words after `--`, unless they are the command of --exec.
reject_further_args() {
  if [[ ${#further_args[@]} != 0 && ${options[mode]} != execute ]]; then
    die "$could_not_run" "unexpected words after --; see --help"
  fi
}
