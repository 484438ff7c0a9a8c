# shellcheck shell=bash
# Keeping apps on their data.
#
# engine_instances prints ID HOST STATE VOLUMES for the instances that cannot move to another host. VOLUMES are the
# names of their persistent volumes, separated by commas. STATE is one of these:
#
#   used      It runs, or is about to.
#   unused    It has stopped, and the scheduler could give its volumes to any new task.
#   lost      Its host is unreachable. It is not replaced, because it may still be running or has data.
#   missing   It should run, but its volumes have been deleted.
import common/messages
import launcher/current launcher/engine launcher/options launcher/process launcher/report launcher/state

lost='' # describes the lost instances

# is_destroyed ID STATE: succeeds if --destroy names the instance, and its state permits deleting it.
is_destroyed() { [[ " ${destroyed[*]} " == *" $1 "* && $2 == @(unused|lost) ]]; }

# destroy_options ID...: prints the options that delete instances.
destroy_options() {
  local app_id
  local -a words=()
  for app_id in "$@"; do
    words+=("$(launch_option "--destroy=$app_id")")
  done
  printf '%s' "\`${words[*]}\`"
}

forget_instances() {
  lost=''
  : >"$work/instances"
}

read_instances() {
  local instance host state volumes
  engine instances >"$work/instances"
  while read -r instance host state volumes; do
    [[ $state == lost ]] || continue
    lost+="${lost:+$'\n'}$host is unreachable, and its task ${volumes:+has the volume $volumes there and }"
    lost+="may still be running. Bring $host back. If it is gone for good, $(destroy_options "$instance")"
    lost+=" starts a new task${volumes:+ with an empty volume}."
  done <"$work/instances"
}

# may_change_data VOLUMES: succeeds if --allow-data-change names each of the comma-separated volumes.
may_change_data() {
  local volume
  for volume in ${1//,/ }; do
    [[ " ${changeable_volumes[*]} " == *" $volume "* ]] || return 1
  done
}

# Exits if `method` could start a second writer, or a task on other data. A dry run reports that instead.
guard_data() {
  local instance host state volumes names='' places='' kept=0 is_lost='' is_missing='' problem=''
  local -a unused=()
  [[ $kind == app && -n $exists ]] || return 0
  while read -r instance host state volumes; do
    if is_destroyed "$instance" "$state"; then
      add_change "delete the instance $instance on $host${volumes:+ with its data in $volumes}"
      if [[ $method == keep ]]; then
        set_method 'update in place'
      fi
      continue
    fi
    names=${volumes:-$names}
    case $state in
      unused) unused+=("$instance") places+=${places:+, }$host ;;
      lost) is_lost=yes ;;
      missing) is_missing=yes ;;
    esac
    if [[ -n $volumes && $state != missing ]]; then
      kept=$((kept + 1))
    fi
  done <"$work/instances"

  if [[ -n $is_lost ]]; then
    [[ -n $dry_run ]] || abort "$failed" "$id: $lost"
    set_notes "$lost"
  elif may_change_data "$names" || ((count == 0)); then
    return 0
  elif [[ -n $is_missing ]]; then
    problem="its volume $names has been deleted; --allow-data-change=$names starts it with an empty one"
  elif ((kept > count)) && [[ $method == @(replace|restart|roll back) || $live_count == 0 ]]; then
    problem="it has $kept copies of the volume $names for $count instances, and a new task could start on any of them; "
    problem+=$(advise_on_copies "$places" "${unused[@]}")
  fi

  [[ -n $problem ]] || return 0
  refuse_launch "$problem"
}

# refuse_launch PROBLEM: exits, or reports the problem in a dry run.
refuse_launch() {
  [[ -n $dry_run ]] || abort "$failed" "$id: $1"
  set_error "$1"
  raise "$failed"
}

# Exits unless the hosts of the instances that cannot move answer. A scheduler needs some time to notice a partition.
# If it has been asked to replace a task by then, it gives that task up and starts another one elsewhere. An engine
# therefore calls this directly before its request.
require_answering_hosts() {
  local silent
  [[ $kind == app && -n $exists ]] && ! is_among "${forced[@]}" || return 0
  silent=$(engine silent_hosts) || exit
  [[ -z $silent ]] || abort "$failed" "$id is not changed, because the agent on ${silent//$'\n'/, } does not answer," \
    "and its task may still be running. Try again when the agent is back, or when $server reports it as unreachable." \
    "If only this machine cannot reach it, use $(launch_option "--force=$name")."
}

# advise_on_copies HOSTS [ID...]: prints the fix for an app with too many volumes. The arguments are the unused ones.
advise_on_copies() {
  local places=$1
  shift
  if (($# == 0)); then
    echo 'deploy the new count before any other change'
  elif ((live_count == 0)); then
    echo "delete those that it does not need with $(destroy_options ID); the IDs on $places are $*"
  else
    echo "scale it back up, or delete the unused copies on $places with $(destroy_options "$@")"
  fi
}

destroy_instances() {
  local instance state
  [[ $kind == app && -n $exists ]] || return 0
  while read -r -u 4 instance _ state _; do
    if is_destroyed "$instance" "$state"; then
      engine destroy "$instance"
    fi
  done 4<"$work/instances"
}
