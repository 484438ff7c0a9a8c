# shellcheck shell=bash
# The options that the scripts of services, jobs and groups share. main.sh has their help text.
#
# These options are internal to `herdc deploy`, the playbook and the other scripts, and may change in any version:
#
#   --surge              Only start the new version as SERVICE.surge, for a proxy to use during the update.
#   --keep-surge         Promote that container if possible, and otherwise do not remove it after the update.
#   --end-surge          Only remove that container; with --kill, without an orderly stop.
#   --trial=start        Start the container, and exit with status 3 instead of waiting until it is healthy.
#   --trial=brief        Do the same unless it becomes healthy within 10 seconds.
#   --trial=judge        Wait for a container that one of those has started, and commit it or roll it back.
#   --gate-wait=N        Wait at most N seconds for the gate's approval, instead of the time of --wait.
#   --require-peers      Without a gate, do not stop a container while another host of the service is unreachable.
#   --lacks-quorum       Too many other members are down, so keep a new container that is unhealthy, and exit with 3.
#   --adopt=any          Adopt a container if there is one. The caller must end the adoptions.
#   --receive=PATH       Create the volume at PATH in the container, and keep the service from starting on it.
#   --hide=PATH          Let --receive create the missing directories above PATH on the host for root only.
#   --test               Start the service as SERVICE.surge, where no client can reach it.
#   --moving             Let a dry run assume that the data will be in place, and a job fill incomplete volumes.
#   --claim              Run a job with `guards` for data that has moved here; see job/guard.sh.
#   --restoring=STORAGE  Accept that this directory or Docker volume has lost its data, and let --receive empty it.
#   --abandon=STORAGE    Accept that the new container lacks the data in this directory or Docker volume.
#   --last-success=TIME  Record that a job has succeeded on its previous host, unless it has done so here.
#   --lost-hosts=A,B     Promise a restore that no previous host of its data is working, and name those that are known.
import common/lists common/messages common/report common/this_host

declare -gA options=(
  # The other modes are help, plan, status, describe, print, pull, surge, end_surge, execute, stop, leave,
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
  [claim]=''
  [skip_test]=''
  [start]=''
  [kill]=''
  [checks]=''
  [require_peers]=''
  [lacks_quorum]=''
  [keep_surge]=''
  [allow_init_change]=''
  [rm]=''
  [tty]=''
)
allowed_volumes=()      # from --allow-data-change
empty_volumes=()        # from --init-volume
skipped_gates=()        # from --skip-gate
left_storage=()         # from --abandon
restored_storage=()     # from --restoring
hidden_storage=()       # from --hide
dropped_mounts=()       # from --drop-mount
discarded_containers=() # from --discard-changes
restore_flags=()        # from --lost-hosts
further_args=()         # the words after `--`
mode_option=''          # the option that has selected the mode

declare -gA storage_names=() # the name of each volume in the source, by its directory or Docker volume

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
    --status | --print | --pull | --surge | --stop | --leave | --test) select_mode "${1#--}" "$1" ;;
    --end-surge) select_mode end_surge "$1" ;;
    --exec) select_mode execute "$1" ;;
    --break-lock) select_mode break_lock "$1" ;;
    --json) start_reports ;;
    --wait=*) parse_seconds wait --wait "$value" ;;
    --gate-wait=*) parse_seconds gate_wait --gate-wait "$value" ;;
    --restart) options[restart]=$(date +%s%N) ;;
    --restart=?*) options[restart]=$value ;;
    --adopt) options[adopt]=yes ;;
    --adopt=any) options[adopt]=any ;;
    --trial=start | --trial=brief | --trial=judge) options[trial]=$value ;;
    --receive=/*)
      select_mode receive "$1"
      options[receive]=$value
      ;;
    --skip-test) options[skip_test]=yes ;;
    --moving) options[moving]=yes ;;
    --claim) options[claim]=yes ;;
    --abandon=?*) left_storage+=("$value") ;;
    --restoring=?*) restored_storage+=("$value") ;;
    --hide=/*) hidden_storage+=("$value") ;;
    --last-success=*) options[last_success]=$value ;;
    --lost-hosts=*) restore_flags=("--env=HERD_LOST_HOSTS=$value") ;;
    --start) options[start]=yes ;;
    --checks) options[checks]=yes ;;
    --kill) options[kill]=yes ;;
    --require-peers) options[require_peers]=yes ;;
    --lacks-quorum) options[lacks_quorum]=yes ;;
    --keep-surge) options[keep_surge]=yes ;;
    --init-volume=?*) empty_volumes+=("$value") ;;
    --skip-gate=?*) skipped_gates+=("$value") ;;
    --skip-route-check=?*) ;; # deploy/scripts.sh runs that check
    --init-volume | --skip-gate) die "$could_not_run" "$1 requires a name, as in $1=NAME" ;;
    --allow-init-change) options[allow_init_change]=yes ;;
    --rm) options[rm]=yes ;;
    --tty) options[tty]=yes ;;
    --allow-data-change=?*) allowed_volumes+=("$value") ;;
    --drop-mount=?*) dropped_mounts+=("$value") ;;
    --discard-changes=?*) discarded_containers+=("$value") ;;
    *) die "$could_not_run" "unknown option $1; see --help" ;;
  esac
}

# select_mode MODE OPTION: exits if another option has already selected a mode.
select_mode() {
  [[ ${mode_option:-$2} == "$2" ]] || die "$could_not_run" "$mode_option and $2 are mutually exclusive"
  options[mode]=$1
  mode_option=$2
}

# parse_seconds KEY OPTION VALUE: sets an element of `options`.
parse_seconds() {
  local key=$1 option=$2 value=$3
  [[ $value =~ ^[0-9]{1,5}$ ]] || die "$could_not_run" "$option requires a number of seconds, got $value"
  options[$key]=$((10#$value))
}

# name_storage STORAGE VOLUME: lets --init-volume refer to a directory or a Docker volume by its name in the source.
name_storage() {
  if [[ -n $1 && $2 != - ]]; then
    storage_names[$1]=$2
  fi
}

# init_option STORAGE: prints the option that accepts the loss of this volume on this host, and of no other.
init_option() { quoted "--init-volume=$host:${storage_names[$1]-$1}"; }

# is_given_up STORAGE: tests whether --init-volume names a volume, either with this host or without one.
is_given_up() {
  local -a names=("${empty_volumes[@]#"$host:"}")
  is_listed "$1" "${names[@]}" || is_listed "${storage_names[$1]-$1}" "${names[@]}"
}

# may_be_empty STORAGE: tests whether the user knows that a volume has lost its data.
may_be_empty() {
  if ! is_given_up "$1"; then
    is_listed "$1" "${restored_storage[@]}"
  fi
}

# is_gate_skipped SERVICE
is_gate_skipped() { is_listed "$1" "${skipped_gates[@]}"; }

# Makes this run wait for the container's health as usual.
forbid_trial() { options[trial]=''; }

# Exits if there are words after `--`, unless they are the command of --exec.
reject_further_args() {
  if [[ ${#further_args[@]} != 0 && ${options[mode]} != execute ]]; then
    die "$could_not_run" "unexpected words after --; see --help"
  fi
}
