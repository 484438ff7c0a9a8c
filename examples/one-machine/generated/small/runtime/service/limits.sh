# shellcheck shell=bash
# The settings that `docker update` changes without a restart: the limits of memory and CPUs, and the restart policy.
# docker/flags.tsv lists them.
#
# The label of a container cannot change, so it has the values from its creation. Once a script has applied others, they
# are in state/SERVICE.updated, as one line "ID --NAME=VALUE" for each container and flag.
import common/files common/lists common/messages common/paths docker/client docker/containers docker/flags
import service/changes service/definition service/settings

# applied_setting ID NAME: returns in REPLY the value that a script last gave a flag of an inspected container. The
# container's present value may differ, after a manual change or during a replacement.
applied_setting() {
  local id=$1 name=$2 file=$state_root/state/$service.updated value=$'([^\n]*)'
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
    if setting_differs "$id" "$name"; then
      from_inspected_unit "$name" "${container[$id.$name]}"
      add_change "$name: $REPLY -> ${flag_value[$name]:-none}"
    fi
  done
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
  done
  # First, because recovery.sh takes the policy `no` for an interrupted replacement unless the record has it too.
  record_applied_settings "$1" || die "$failed" "cannot write to $state_root/state; the container was not changed"
  change_container update "${words[@]}" "$service" || die "$failed" "failed to update container $service"
}

# record_applied_settings ID: makes the script's values the applied ones.
record_applied_settings() {
  local id=$1 file=$state_root/state/$service.updated name other flag differs=''
  local -a lines=()
  for name in "${updatable_flags[@]}"; do
    lines+=("$id --$name=${flag_value[$name]-}")
    applied_setting "$id" "$name"
    if [[ $REPLY != "${flag_value[$name]-}" ]]; then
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
