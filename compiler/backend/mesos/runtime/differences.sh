# shellcheck shell=bash
# --- Comparing flags ---

# Flag values by file name, plus two pseudo-flags: `zk-address` (/etc/mesos/zk) and `package-version`.
declare -A desired=() present=() running=()
has_running='' # set if the flags of the running agent are known
is_linked=''   # set if /etc/$program and /etc/mesos/zk are the current version

readonly store=/etc/herd/$program

one_line() {
  local text
  { text=$(<"$1"); } 2>/dev/null # bash warns about NUL bytes and drops them, as in the wrapper
  printf '%s\n' "${text//$'\n'/ }"
}

read_desired() {
  local name i
  for name in ${flags[@]+"${flags[@]}"}; do
    [[ -f $tree/etc/$program/$name ]] || die "$could_not_run" "$tree/etc/$program/$name is missing: the generated directory is incomplete"
    desired[$name]=$(one_line "$tree/etc/$program/$name")
  done
  for ((i = 0; i < ${#host_flags[@]}; i += 2)); do
    desired[${host_flags[i]}]=${host_flags[i + 1]}
  done
  desired[ip]=$ip
  # Routes and constraints refer to the declared name. The agent's own choice would depend on DNS and on the domain.
  [[ -n ${desired[hostname]+x}${desired["?hostname_lookup"]+x}${desired["?no-hostname_lookup"]+x} ]] || desired[hostname]=$host
  desired[zk-address]=$(one_line "$tree/etc/mesos/zk")
  desired[package-version]=$package_version
}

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
  has_current_flags && [[ $(readlink /etc/mesos/zk) == "$store/current/zk" ]] && is_linked=yes
  present[package-version]=$package_version # has no file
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
  [[ ! -f /etc/mesos/zk ]] || present[zk-address]=$(one_line /etc/mesos/zk)
}

# Fills `running` with the flags that this script last started the agent with.
read_running() {
  local text corrupt=''
  running=([package-version]='')
  [[ ! -d $store/running ]] || die "$could_not_run" "$store/running is a directory, but must be a file; remove it"
  [[ -f $store/running ]] || return 0
  has_running=yes
  while IFS= read -r text || [[ -n $text ]]; do
    if [[ $text =~ ^(\??[a-z0-9_-]+)=(.*)$ ]]; then running[${BASH_REMATCH[1]}]=${BASH_REMATCH[2]}; else corrupt=yes; fi
  done <"$store/running"
  if [[ -n $corrupt || -z ${running[ip]-} ]]; then
    log_change "$store/running is corrupt, so the flags of the running $program are unknown"
    has_running='' running=([package-version]='')
  fi
}

write_running() {
  local name
  for name in "${!desired[@]}"; do
    printf '%s=%s\n' "$name" "${desired[$name]}"
  done | sort >"$store/running.new"
  mv -T "$store/running.new" "$store/running"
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
    [[ ${desired[$name]+x}${desired[$name]-} == "${old[$name]+x}${old[$name]-}" ]] || different+=("$name")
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

# Prints the changed flags that require draining the agent.
draining_differences() {
  local name plain flag
  find_differences "$1" || return 0
  for name in "${different[@]}"; do
    plain=${name#\?}
    plain=${plain#no-}
    for flag in "${draining[@]}"; do
      [[ $flag != "$plain" ]] || printf '%s\n' "$plain"
    done
  done | sort -u
}
