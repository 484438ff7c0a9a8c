# shellcheck shell=bash
# Deciding what to do with the service's container. Nothing here changes anything.
import common/messages docker/containers host/inventory service/container/adoptable service/container/changes
import service/container/completion service/container/containers service/container/description service/container/limits
import service/container/options service/container/phase service/container/settings service/inputs/inputs
import service/inputs/secrets service/network/isolation service/network/names service/network/network
import service/volumes/contents service/volumes/data_guards service/volumes/versions service/volumes/volumes
import service/gate service/health service/outcomes

# The result of `decide`, from the least to the most disruptive:
#
#   keep              Nothing differs.
#   update in place   Only limits, names, networks or firewall rules differ. The process keeps running.
#   reload            Its files differ, and it can load them after a signal.
#   restart           It has stopped without completing, or its files differ and it cannot reload them. Or it would
#                     get one of the previous two actions, but keeps crashing.
#   replace           It needs a new container.
#   adopt             The container is unmanaged. Reports call this `replace` too.
#   add               There is no container.
action=''

# Sets `action`, and `changes` to its reasons. Exits if the container must not be touched.
decide() {
  local id=${id_of[$service]-}
  forget_changes
  if [[ -z $id ]]; then
    action=add
    return 0
  elif [[ -n $may_adopt ]] && ! is_managed "$id"; then
    inspect_role "$service"
    action=adopt
    add_change "the unmanaged container ${renamed:-$service} is renamed to $service.pre-herd"
    return 0
  fi

  require_managed "$service"
  [[ ${container[$id.state]} != paused ]] ||
    die "$could_not_run" "container $service is paused; run \`docker unpause $(quoted "$service")\` first"
  compare_setting name "${renamed:-$service}" "$service"
  if ! needs_no_replacement "$id"; then
    action=replace
    find_definition_changes "$id"
  elif is_restart_pending "$id"; then
    action=replace
    add_change "a restart was requested"
  elif has_drifted "$id"; then
    action=replace
    add_change "$check_message"
  else
    decide_for_current "$id"
  fi
}

# needs_no_replacement ID: tests whether an inspected container has the desired definition, or can get it in place.
needs_no_replacement() {
  local id=$1
  has_desired_definition "$id" &&
    has_secret_values "$id" &&
    has_identity "$id" &&
    ! find_guard_to_add "$id" &&
    can_update_in_place "$id"
}

# find_guard_to_add ID: works like find_unguarded_path. An empty mount point needs a guard only once a container has
# written to it, so a correct deployment can leave one out. --status therefore has the check `guard` instead.
find_guard_to_add() { [[ $mode_option != --status ]] && find_unguarded_path "$1"; }

# is_restart_pending ID: tests for a --restart that has not replaced this container yet. Resuming a replacement or an
# adoption counts.
is_restart_pending() {
  [[ -n ${options[restart]} ]] && ! has_two_containers || return 1
  ! { own_label "$1" restart && [[ $REPLY == "${options[restart]}" ]]; }
}

# has_drifted ID: tests whether the `drift_check` exits with status 1. Any other failure is no reason to stop a
# container, and neither is the answer of a program that is still starting.
has_drifted() {
  local id=$1 status=0
  ((${#drift_check[@]} > 0)) && is_running "$id" && ! has_two_containers || return 1
  [[ ${container[$id.health]} =~ ^(healthy|none)$ ]] || passes_check "$id" || return 1
  run_drift_check || status=$?
  ((status == 1))
}

# find_definition_changes ID: lists everything that a replacement changes.
find_definition_changes() {
  local id=$1 present
  without_updatable_flags "${container[$id.label.org.herdc.definition]-}"
  present=$REPLY
  without_updatable_flags "$desired_description"
  compare_descriptions "$present" "$REPLY"
  if find_guard_to_add "$id"; then
    add_change "disk of $REPLY: optional -> required for a start"
  fi
  has_identity "$id" || find_network_drift "$id"
  find_limit_changes "$id"
  find_client_change "$(print_service_rules)" || true
  find_input_changes || true
}

# decide_for_current ID: chooses among the actions that keep the container.
decide_for_current() {
  local id=$1 state=${container[$1.state]}
  find_limit_changes "$id"
  find_names_drift
  find_network_drift "$id"
  find_firewall_drift
  find_accepted_losses
  find_given_up_disks
  find_transience_changes

  if [[ $state != running && $state != restarting ]] && ! has_completed "$id"; then
    action=restart
    add_change "state: $(describe_state "$id")"
    find_input_changes || true
  elif find_input_changes; then
    action=restart
    if [[ -n $config_reload && -z $needs_restart && $state == running ]]; then
      action=reload
    fi
  elif ((${#changes[@]} > 0)); then
    action='update in place'
  else
    action=keep
  fi

  # Only a restart resets Docker's count of the crashes, which would otherwise count against the change.
  if [[ $action == reload || $action == 'update in place' ]] && is_crashing "$id"; then
    action=restart
    add_change 'state: crash loop'
  fi
}

# Exits if the action would start a process on a network that is missing, or on data that it must not use.
require_safe_start() {
  [[ $action != keep && $action != 'update in place' ]] || return 0
  require_external_networks
  if [[ $action != restart && $action != reload ]]; then # those keep the container, and so its identity
    require_identity_support
  fi
  if exists "$service"; then
    require_same_external_init_env "${container[${id_of[$service]}.label.org.herdc.definition]-}"
  else
    require_no_former_name
  fi
  require_same_data_version
  require_same_init_env
  case $action in
    adopt) require_only_writer "${!predecessors[@]}" ;; # the adoption stops those first
    add) require_only_writer ${options[adopt]:+"${!predecessors[@]}"} ;;
    reload) ;;
    *) require_only_writer ;;
  esac
}

# Logs the action and its reasons.
log_decision() {
  local text=${action/adopt/replace}
  if [[ $text == replace || $text == restart ]] && is_gated "${id_of[$service]}"; then
    text+=' (rolling)'
  fi
  log_action "$text"
}
