# shellcheck shell=bash
# --- Keeping apps on their data ---
#
# `engine_instances` prints ID HOST STATE VOLUMES for the instances that cannot move to another host. VOLUMES are the names
# of their persistent volumes, separated by commas. STATE is one of these:
#
#   used      It runs, or is about to.
#   unused    It has stopped, and the scheduler could give its volumes to any new task.
#   lost      Its host is unreachable. It is not replaced, because it may still be running or has data.
#   missing   It should run, but its volumes have been deleted.

lost='' # describes the lost instances

is_destroyed() { [[ " ${destroyed[*]} " == *" $1 "* && $2 == @(unused|lost) ]]; } # ID STATE

# Prints the options that delete instances. `herdc deploy` and `herdc status` are the callers that pass --json.
destroy_options() { # ID...
  local engine=${directory##*/} words
  if $json; then printf -v words " --launch-option $engine=--destroy=%s" "$@"; else printf -v words ' --destroy=%s' "$@"; fi
  printf '%s' "\`${words:1}\`"
}

read_instances() {
  local one host state volumes
  engine_instances >"$work/instances"
  while read -r one host state volumes; do
    [[ $state == lost ]] || continue
    lost+="${lost:+$'\n'}$host is unreachable, and its task ${volumes:+has the volume $volumes there and }may still be running. Bring $host back."
    lost+=" If it is gone for good, $(destroy_options "$one") starts a new task${volumes:+ with an empty volume}."
  done <"$work/instances"
}

may_change_data() { # VOLUMES
  local volume
  for volume in ${1//,/ }; do [[ " ${changeable_volumes[*]} " == *" $volume "* ]] || return 1; done
}

# Exits if `method` could start a second writer, or a task on other data. A dry run reports that instead.
guard_data() {
  local one host state volumes names='' places='' kept=0 is_lost=false is_missing=false
  local -a unused=()
  [[ $kind == app && $exists == true ]] || return 0
  while read -r one host state volumes; do
    if is_destroyed "$one" "$state"; then
      add_change "delete the instance $one on $host${volumes:+ with its data in $volumes}"
      [[ $method != keep ]] || method='update in place'
      continue
    fi
    names=${volumes:-$names}
    case $state in
      unused) unused+=("$one") places+=${places:+, }$host ;;
      lost) is_lost=true ;;
      missing) is_missing=true ;;
    esac
    [[ -z $volumes || $state == missing ]] || ((++kept))
  done <"$work/instances"
  if $is_lost; then
    $plan || die "$failed" "$id: $lost"
    notes=$lost
  elif may_change_data "$names" || ((count == 0)); then
    return 0
  elif $is_missing; then
    error="its volume $names has been deleted; --allow-data-change=$names starts it with an empty one"
  elif ((kept > count)) && [[ $method == @(replace|restart|roll back) || $live_count == 0 ]]; then
    error="it has $kept copies of the volume $names for $count instances, and a new task could start on any of them; "
    if ((${#unused[@]} == 0)); then
      error+='deploy the new count before any other change'
    elif ((live_count == 0)); then
      error+="delete those that it does not need with $(destroy_options ID); the IDs on $places are ${unused[*]}"
    else
      error+="scale it back up, or delete the unused copies on $places with $(destroy_options "${unused[@]}")"
    fi
  fi
  [[ -z $error ]] || $plan || die "$failed" "$id: $error"
  [[ -z $error ]] || raise "$failed"
}

destroy_instances() {
  local one host state volumes
  [[ $kind == app && $exists == true ]] || return 0
  while read -r -u 4 one host state volumes; do
    if is_destroyed "$one" "$state"; then engine_destroy "$one"; fi
  done 4<"$work/instances"
}
