# shellcheck shell=bash
# The attribute of an agent that has had a deployment. Apps with secrets or a `config` require it, so --join leaves
# out both.
#
# A running agent can only gain attributes; see `may_add_attributes`. So this one is constant, and does not depend on
# the apps. `reconfiguration_policy = additive` stays too, because the agent compares its flags with those of its first
# registration. Source: ClusterD 1.11.0-0.9.0, `Slave::registered` and `Slave::recover` in src/slave/slave.cpp.
import agent/log agent/private_files agent/services agent/values common/messages common/this_host
import mesos/differences mesos/values

# Tests whether apps with secrets or a `config` avoid this agent.
is_avoided() { [[ -n $apps_require_attribute && ";${baseline[attributes]-};" != *";$deployed_attribute;"* ]]; }

has_persistent_volumes() {
  local -a volumes=("${desired[work_dir]-}"/volumes/roles/*/*)
  [[ -e ${volumes[0]} ]]
}

# Decides whether this run adds the attribute, or leaves out the files of the apps.
choose_deployed_attribute() {
  [[ -n $deployed_attribute ]] || return 0
  # A reinstalled host may have kept its work directory. Without the attribute it would register as another agent, while
  # Marathon waits for the one that has the volumes.
  if [[ -n $is_joining ]] && is_avoided && ! has_persistent_volumes; then
    leave_out_apps
  else
    set_desired attributes "${desired[attributes]:+${desired[attributes]};}$deployed_attribute"
  fi
}

# Reports a running agent that lacks the attribute. --app cannot add it, so the app could not run here afterwards.
report_if_avoided() {
  local message='apps with secrets or files avoid this agent until it has had a deployment'
  if ! is_avoided || ! is_active "$program"; then
    return 0
  elif [[ $mode == status ]]; then
    print_line "$host: $message"
    log_change "$message"
  elif ((${#only_apps[@]} > 0)); then
    abort "$could_not_run" "$message; $(advice "run ${0##*/} without --app" "add \`--only $(quoted "$pool")\`")"
  fi
}
