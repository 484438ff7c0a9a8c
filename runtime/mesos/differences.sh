# shellcheck shell=bash
# The desired, the present and the running flags of the agent, and their differences.
import agent/address agent/log agent/values common/files common/messages common/this_host mesos/values

# Flag values by file name, plus two pseudo-flags: `zk-address` (/etc/mesos/zk) and `package-version`.
declare -gA desired=() present=() running=()
declare -gA baseline=() # the flags of the running agent or, if those are unknown, the flags on disk

has_running='' # set if the flags of the running agent are known
is_linked=''   # set if /etc/$program and /etc/mesos/zk are the current version

store='' # the directory with the versions of the flags; see versions.sh

locate_store() { store=/etc/herd/$program; }

# Tests whether /etc/$program has the flags of the current version.
has_current_flags() {
  if [[ $program == mesos-agent ]]; then
    [[ ! -L /etc/$program ]] &&
      diff --recursive --no-dereference "/etc/$program/" "$store/current/$program/" &>/dev/null
  else
    [[ $(readlink "/etc/$program") == "$store/current/$program" ]]
  fi
}

one_line() {
  local text
  { text=$(<"$1"); } 2>/dev/null # bash warns about NUL bytes and drops them, as in the wrapper
  printf '%s\n' "${text//$'\n'/ }"
}

read_desired() {
  local name i
  for name in ${flags[@]+"${flags[@]}"}; do
    if [[ $name == '?'* ]]; then # a boolean flag, whose name is its value
      desired[$name]=''
      continue
    fi
    [[ -f $tree/etc/$program/$name ]] ||
      abort "$could_not_run" "$tree/etc/$program/$name is missing: the generated directory is incomplete"
    desired[$name]=$(one_line "$tree/etc/$program/$name")
  done
  for ((i = 0; i < ${#host_flags[@]}; i += 2)); do
    desired[${host_flags[i]}]=${host_flags[i + 1]}
  done
  desired[ip]=$ip
  # Routes and constraints refer to the declared name. The agent's own choice would depend on DNS and on the domain.
  if [[ -z ${desired[hostname]+x}${desired["?hostname_lookup"]+x}${desired["?no-hostname_lookup"]+x} ]]; then
    desired[hostname]=$host
  fi
  desired['zk-address']=$(one_line "$tree/etc/mesos/zk")
  desired['package-version']=$package_version
}

# set_desired FLAG VALUE
set_desired() { desired[$1]=$2; }

# Joins a directory of attributes or resources into one value, as the init wrapper does.
joined() {
  local file text='' separator=''
  for file in "$1"/*; do
    [[ -s $file ]] || continue
    text+=$separator${file##*/}:$(one_line "$file")
    separator=';'
  done
  printf '%s\n' "$text"
}

# Fills `present` with the flags that the init wrapper would read now.
read_present() {
  local file
  present=() is_linked=''
  has_current_flags && [[ $(readlink /etc/mesos/zk) == "$store/current/zk" ]] && is_linked=yes
  present['package-version']=$package_version # has no file
  for file in "/etc/$program"/*; do
    case $file in
      */'?'*) present[${file##*/}]='' ;;
      *)
        if [[ -d $file ]]; then
          present[${file##*/}]=$(joined "$file")
          is_linked='' # forces a rewrite as a single file
        elif [[ -f $file ]]; then
          present[${file##*/}]=$(one_line "$file")
        fi
        ;;
    esac
  done
  if [[ -f /etc/mesos/zk ]]; then
    present['zk-address']=$(one_line /etc/mesos/zk)
  fi
}

# Fills `running` with the flags that this script last started the agent with.
read_running() {
  local text corrupt=''
  running=(['package-version']='')
  [[ ! -d $store/running ]] || abort "$could_not_run" "$store/running is a directory, but must be a file; remove it"
  [[ -f $store/running ]] || return 0
  has_running=yes
  while IFS= read -r text || [[ -n $text ]]; do
    if [[ $text =~ ^(\??[a-z0-9_-]+)=(.*)$ ]]; then
      running[${BASH_REMATCH[1]}]=${BASH_REMATCH[2]}
    else
      corrupt=yes
    fi
  done <"$store/running"
  if [[ -n $corrupt || -z ${running[ip]-} ]]; then
    log_change "$store/running is corrupt, so the flags of the running $program are unknown"
    has_running='' running=(['package-version']='')
  fi
}

choose_baseline() {
  local name
  if [[ -n $has_running ]]; then
    for name in "${!running[@]}"; do baseline[$name]=${running[$name]}; done
  else
    for name in "${!present[@]}"; do baseline[$name]=${present[$name]}; done
  fi
}

work_directory() { printf '%s\n' "${baseline[work_dir]:-/var/lib/mesos}"; }

# Prints the path of the agent's checkpoint, from which it recovers its tasks at startup.
checkpoint() { printf '%s\n' "$(work_directory)/meta/slaves/latest"; }

print_desired() {
  local name
  for name in "${!desired[@]}"; do
    printf '%s=%s\n' "$name" "${desired[$name]}"
  done | sort
}

write_running() {
  replace_file "$store/running" 0644 print_desired
  rm -f "$store/untried"
}

different=()

# find_differences ARRAY: sets `different` to the keys whose values differ between ARRAY and `desired`. Fails if there
# are none. Keys can contain any character that a file name can.
find_differences() {
  local -n old=$1
  local name
  different=()
  while IFS= read -rd '' name; do
    if [[ ${desired[$name]+x}${desired[$name]-} != "${old[$name]+x}${old[$name]-}" ]]; then
      different+=("$name")
    fi
  done < <(printf '%s\0' "${!desired[@]}" "${!old[@]}" | sort -zu)
  ((${#different[@]}))
}

# report_differences ARRAY: prints each difference between ARRAY and `desired`.
report_differences() {
  local -n was=$1
  local name what
  find_differences "$1" || return 0
  for name in "${different[@]}"; do
    what="--${name#\?}"
    case $name in
      zk-address) what=/etc/mesos/zk ;;
      package-version) continue ;; # install_package reports it
    esac
    if [[ -z ${desired[$name]+x} ]]; then
      log_change "remove: $what"
    elif [[ -z ${was[$name]+x} ]]; then
      log_change "add: $what ${desired[$name]}"
    else
      log_change "update: $what from ${was[$name]} to ${desired[$name]}"
    fi
  done
}

# With `reconfiguration_policy = additive`, an agent keeps its tasks if it restarts with further attributes, but cannot
# change or remove one. Source: ClusterD 1.11.0-0.9.0, src/slave/compatibility.cpp.
may_add_attributes() {
  local attribute
  local -a attributes
  [[ ${desired[reconfiguration_policy]-} == additive ]] || return 1
  IFS=';' read -ra attributes <<<"${baseline[attributes]-}"
  for attribute in ${attributes[@]+"${attributes[@]}"}; do
    [[ ";${desired[attributes]-};" == *";$attribute;"* ]] || return 1
  done
}

# Prints the changed flags that require draining the agent.
draining_differences() {
  local name plain flag
  find_differences baseline || return 0
  for name in "${different[@]}"; do
    if [[ $name == attributes ]] && may_add_attributes; then
      continue
    fi
    plain=${name#\?}
    plain=${plain#no-}
    for flag in "${draining[@]}"; do
      if [[ $flag == "$plain" ]]; then
        printf '%s\n' "$plain"
      fi
    done
  done | sort -u
}
