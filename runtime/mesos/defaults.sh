# shellcheck shell=bash
# The settings in /etc/default, and those of the host, that can prevent the agent from starting.
# shellcheck disable=SC2016 # a quoted `$` is literal
import agent/log agent/services agent/values common/messages mesos/differences mesos/init mesos/package

setting_location='' setting_value=''

# find_setting VARIABLE: finds the last assignment to VARIABLE in the files that the init wrapper sources. Sets
# `setting_location` to its file and line, and `setting_value` to its text. The files are parsed, never executed.
find_setting() {
  local file text number
  local word='(`[^`]*`|\$\([^)]*\)|"[^"]*"|'\''[^'\'']*'\''|[^[:space:];&|)`"'\''])*'
  local pattern="^(.*[[:space:];&|({])?$1=($word)"
  setting_location='' setting_value=''
  for file in /etc/default/mesos "/etc/default/$program"; do
    [[ -f $file ]] || continue
    number=0
    while IFS= read -r text || [[ -n $text ]]; do
      number=$((number + 1))
      text=${text%%[[:space:]]#*}
      [[ $text != \#* && $text =~ $pattern ]] || continue
      setting_location="$file, line $number" setting_value=${BASH_REMATCH[2]}
    done <"$file"
  done
}

# Tests whether a value reads /etc/mesos/zk instead of hard-coding the address of the masters.
reads_address() {
  local text=${1#\"}
  [[ ${text%\"} =~ ^(\`|\$\()[[:space:]]*(cat[[:space:]]+|<[[:space:]]*)/etc/mesos/zk[[:space:]]*(\`|\))$ ]]
}

# Reports variables that would duplicate a flag. The init wrapper creates a flag from each non-empty one.
check_duplicate_flags() {
  local pair
  for pair in IP:ip ISOLATION:isolation LOGS:log_dir; do
    find_setting "${pair%:*}"
    if [[ -n ${setting_value//[\"\']/} && -n ${desired[${pair#*:}]+x} ]]; then
      manual_step "remove ${pair%:*}= from $setting_location: it duplicates the flag ${pair#*:}," \
        "which prevents the agent from starting"
    fi
  done
}

check_masters() {
  find_setting MASTER
  if [[ -n $setting_location ]]; then
    reads_address "$setting_value" ||
      manual_step "set MASTER=\`cat /etc/mesos/zk\` in $setting_location:" \
        "MASTER=$setting_value overrides the masters of this pool"
  elif [[ -s /etc/default/$program ]]; then
    manual_step "add the line MASTER=\`cat /etc/mesos/zk\` to /etc/default/$program, which herdc does not manage"
  fi
}

# Reports an agent that runs under the package's other service name. Both would use the same port and work directory.
check_other_agent() {
  local other=mesos-slave
  if [[ $program == "$other" ]]; then
    other=mesos-agent
  fi
  if is_active "$other" && [[ $(unit_of "$other") != "$(unit_of "$program")" ]]; then
    manual_step "stop and disable $other, then $run_again: $program replaces it"
  fi
}

# Reports flags with which the agent does not start on this host's version of cgroups. Source: src/docker/docker.cpp,
# src/linux/{systemd,cgroups2}.cpp and the cgroups isolators of Mesos 1.11.0 and of ClusterD.
check_cgroups() {
  if [[ -e /sys/fs/cgroup/cgroup.controllers ]]; then
    check_cgroup_v2
  elif [[ $program != mesos-slave ]]; then
    check_cgroup_v1
  fi
}

check_cgroup_v2() {
  local systemd_support=yes isolator effect='prevents the agent from starting'
  if [[ -n ${desired["?no-systemd_enable_support"]+x} ]]; then
    systemd_support=''
  fi
  if [[ $program == mesos-slave ]]; then
    if [[ -n $systemd_support || ${desired[containerizers]-} == *docker* ]]; then
      manual_step "boot with systemd.unified_cgroup_hierarchy=0, or use ClusterD: Mesos does not start on cgroup v2"
    fi
    return 0
  fi

  if [[ -n $systemd_support ]]; then
    manual_step "remove systemd_enable_support: this host uses cgroup v2, where the flag $effect"
  fi
  if [[ -n ${desired["?cgroups_limit_swap"]+x} ]]; then
    manual_step "remove cgroups_limit_swap: this host uses cgroup v2, where the flag $effect"
  fi
  for isolator in cgroups/{blkio,net_cls,net_prio}; do
    if [[ ,${desired[isolation]-}, == *,$isolator,* ]]; then
      manual_step "remove $isolator from isolation: this host uses cgroup v2, where it $effect"
    fi
  done
}

check_cgroup_v1() {
  [[ ${desired[containerizers]-mesos} == *mesos* ]] || return 0
  if grep -qE '^[^ ]+ [^ ]+ cgroup2 ' /proc/mounts; then
    manual_step "boot with systemd.unified_cgroup_hierarchy=1:" \
      "ClusterD does not start if cgroup v1 and v2 are both mounted"
  fi
  if [[ ${desired[launcher]-} != posix && ! ${desired[isolation]-} =~ cgroups/|^file:// ]]; then
    manual_step "add cgroups/cpu and cgroups/mem to isolation:" \
      "this host uses cgroup v1, where ClusterD does not start without them"
  fi
}

# Reports settings that would prevent the agent from starting or from reaching its masters. Fails if there are any.
check_defaults() {
  local before=$result
  check_other_agent
  check_duplicate_flags
  check_masters
  check_cgroups
  [[ $result == "$before" ]]
}

# Adds the MASTER line, which passes /etc/mesos/zk to the agent, if the package did not provide it.
declare_masters() {
  find_setting MASTER
  if [[ -z $setting_location ]]; then
    put_file "/etc/default/$program" 'MASTER=`cat /etc/mesos/zk`'
  fi
}
