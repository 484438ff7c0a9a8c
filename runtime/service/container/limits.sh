# shellcheck shell=bash
# The settings that `docker update` changes without a restart: the limits of memory and CPUs, and the restart policy.
# docker/flags.tsv lists them.
#
# The label of a container cannot change, so it has the values from its creation. Once a script has applied others, they
# are in state/SERVICE.updated, as one line "ID --NAME=VALUE" for each container and flag.
import common/files common/lists common/messages common/paths docker/client docker/containers docker/flags
import service/container/changes service/container/definition service/container/settings

undo_flags=() # the earlier values that restore_settings applies

# applied_setting ID NAME: returns in REPLY the value that a script last gave a flag of an inspected container. The
# container's present value may differ, after a manual change or during a replacement.
applied_setting() {
  local id=$1 name=$2 file=${path_of[updated_limits]/<service>/$service} value=$'([^\n]*)'
  REPLY=''
  if [[ -r $file && $(<"$file") =~ "$id --$name="$value ]]; then
    REPLY=${BASH_REMATCH[1]}
  elif [[ ${container[$id.label.org.herdc.definition]-} =~ $'\n'"--$name="$value ]]; then
    REPLY=${BASH_REMATCH[1]}
  fi
}

# setting_differs ID NAME: tests whether an inspected container has another value than the script.
setting_differs() {
  local id=$1 name=$2
  to_inspected_unit "$name" "${flag_value[$name]-}"
  [[ ${container[$id.$name]} != "$REPLY" ]] || return 1

  # On a kernel without swap accounting, Docker drops the limit, and no update can restore it.
  if [[ $name == memory-swap && ${container[$id.$name]} == -1 ]]; then
    docker_setting SwapLimit 2>/dev/null && [[ $REPLY == true ]]
  fi
}

# find_limit_changes ID: adds each difference to `changes`.
find_limit_changes() {
  local id=$1 name
  for name in "${updatable_flags[@]}"; do
    if setting_differs "$id" "$name" && ! follows_memory "$id" "$name"; then
      from_inspected_unit "$name" "${container[$id.$name]}"
      add_change "$name: $REPLY -> ${flag_value[$name]:-none}"
    fi
  done
}

# follows_memory ID NAME: tests whether a flag only repeats the memory limit, both in the container and in the script.
follows_memory() {
  local id=$1 name=$2
  [[ $name == memory-swap && ${container[$id.$name]} == "${container[$id.memory]}" ]] &&
    [[ ${flag_value[$name]-} == "${flag_value[memory]-}" ]]
}

# can_update_in_place ID: tests whether `docker update` can apply all differences.
can_update_in_place() {
  local id=$1 name
  for name in "${updatable_flags[@]}"; do
    setting_differs "$id" "$name" || continue
    [[ -n ${flag_value[$name]-} ]] || return 1 # it cannot remove a limit
    if [[ ${flag_kind[$name]} == raise ]] && is_lowered "$id" "$name"; then
      return 1
    fi
  done
}

# is_lowered ID NAME: tests whether the source has lowered or added a limit. Undoing a manual change does not count.
is_lowered() {
  local id=$1 name=$2
  local present=${container[$id.$name]}
  applied_setting "$id" "$name"
  [[ $REPLY != "${flag_value[$name]}" ]] || return 1
  to_inspected_unit "$name" "${flag_value[$name]}"
  ((present <= 0 || REPLY < present))
}

# update_in_place ID: gives the service's container the values of the script, or exits.
update_in_place() {
  local name
  local -a words=()
  for name in "${updatable_flags[@]}"; do
    words+=(${flag_value[$name]:+"--$name=${flag_value[$name]}"})
    applied_setting "$1" "$name"
    if [[ ${flag_kind[$name]} == update && -n $REPLY && $REPLY != "${flag_value[$name]-}" ]]; then
      undo_flags+=("--$name=$REPLY")
    fi
  done
  # First, because recovery.sh takes the policy `no` for an interrupted replacement unless the record has it too.
  record_applied_settings "$1" || die "$failed" "cannot write to ${path_of[state]%/*}; the container was not changed"
  change_container update "${words[@]}" "$service" || die "$failed" "failed to update container $service"
}

# restore_settings ID: undoes update_in_place. A raised limit stays, because lowering it could kill the process.
restore_settings() {
  ((${#undo_flags[@]} > 0)) || return 0
  log_error "restoring ${undo_flags[*]}"
  change_container update "${undo_flags[@]}" "$service" && record_applied_settings "$1" "${undo_flags[@]}"
}

# record_applied_settings ID [FLAG...]: makes the script's values, or those of the FLAGs, the applied ones.
record_applied_settings() {
  local id=$1 file=${path_of[updated_limits]/<service>/$service} name value other flag differs=''
  local -a lines=()
  local -A given=()
  for flag in "${@:2}"; do
    given[${flag%%=*}]=${flag#*=}
  done
  for name in "${updatable_flags[@]}"; do
    value=${given["--$name"]-${flag_value[$name]-}}
    lines+=("$id --$name=$value")
    applied_setting "$id" "$name"
    if [[ $REPLY != "$value" ]]; then
      differs=yes
    fi
  done
  [[ -n $differs ]] || return 0

  while read -r other flag; do
    if [[ $other != "$id" ]] && is_listed "$other" "${container_ids[@]}"; then # a rollback may need it
      lines+=("$other $flag")
    fi
  done < <(print_files "$file")
  join_with $'\n' "${lines[@]}"
  make_state_directory state && write_durably "$file" 0600 "$REPLY"
}
