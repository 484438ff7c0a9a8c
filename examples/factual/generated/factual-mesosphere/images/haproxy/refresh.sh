#!/bin/bash
# Keeps HAProxy's server slots in sync with Marathon's tasks, through HAProxy's admin socket.
#
#   haproxy-refresh TABLE SOCKET STATE          Poll forever, and save the server state to the file STATE
#   haproxy-refresh --once TABLE SOCKET STATE   Poll once
#   haproxy-refresh --check TABLE               Exit with status 0 if TABLE is valid
#
# Servers are left unchanged while Marathon is unreachable or its responses are invalid. A task that disappears is
# drained: it receives no new requests, and its slot is freed when its last connection closes.
#
#   HAPROXY_REFRESH_SECONDS        Polling interval (default: 2)
#   HAPROXY_MARATHON_CREDENTIALS   File that contains `user:password` for Marathon
set -euo pipefail
export LC_ALL=C

readonly library=${HAPROXY_LIBRARY:-/usr/local/lib}
readonly interval=${HAPROXY_REFRESH_SECONDS:-2}
readonly credentials=${HAPROXY_MARATHON_CREDENTIALS:-}
readonly max_response_bytes=$((64 << 20))

log() { printf 'haproxy-refresh: %s\n' "$*" >&2; }

# Logs a message unless it repeats the last one for the same topic.
declare -A last_message=()
log_once() { # TOPIC SENTENCE
  [[ ${last_message[$1]-} == "$2" ]] || log "$1: $2"
  last_message[$1]=$2
}

# --- The app table ---

declare -A marathons=() # addresses by name, the most recently responsive one first
declare -A address_of=() # by host name
apps=()                  # "BACKEND SLOTS"

read_table() {
  local kind first second rest number=0
  marathons=() address_of=() apps=()
  while read -r kind first second rest; do
    number=$((number + 1))
    case $kind in
      '' | '#'*) ;;
      marathon) marathons[$first]="${marathons[$first]-}${marathons[$first]+ }$second" ;;
      host) address_of[$first]=$second ;;
      app)
        [[ $rest =~ ^/[a-z0-9./-]+\ [^\ ]+\ [0-9]+$ ]] || bad_table "$number"
        apps+=("$first ${rest##* }")
        ;;
      *) bad_table "$number" ;;
    esac
  done <"$table"
}

bad_table() {
  log "line $1 of $table is invalid"
  exit 1
}

# --- Marathon ----------------------------------------------------------------------------------------------

# Prints the credentials as a curl configuration. Passing it through a pipe keeps the password out of the process list.
curl_settings() {
  local text
  [[ -n $credentials ]] || return 0
  IFS= read -r text <"$credentials" || [[ -n $text ]] || return 0
  text=${text//\\/\\\\}
  printf 'user = "%s"\n' "${text//\"/\\\"}"
}

fetch() { # ADDRESS PATH FILE
  curl_settings | curl --config - --silent --fail --max-time 10 --max-filesize "$max_response_bytes" \
    --header 'Accept: application/json' --output "$3" "http://$1$2"
}

# Definitions of app versions other than the current one, as JSON, by "MARATHON APP-ID VERSION". A version never changes.
declare -A definitions=()

# Runs tasks.jq on the fetched apps and tasks and on the cached definitions, and sets `answer` to its output.
answer=''
select_tasks() { # NAME
  local key
  for key in "${!definitions[@]}"; do
    [[ $key != "$1 "* ]] || printf '%s\n' "${definitions[$key]}"
  done >"$scratch/versions"
  answer=$(jq -rn --arg marathon "$1" --rawfile table "$table" --slurpfile apps "$scratch/apps" \
    --slurpfile tasks "$scratch/tasks" --slurpfile versions "$scratch/versions" \
    -f "$library/haproxy-tasks.jq" 2>/dev/null)
}

# Fetches the definitions that `answer` lists and the cache lacks, updates `answer`, and drops unused definitions.
fetch_versions() { # NAME ADDRESS
  local word id version key json fetched=''
  local -A used=()
  while read -r word id version; do
    key="$1 $id $version"
    [[ $word == @version && -z ${used[$key]-} ]] || continue
    used[$key]=yes
    [[ -z ${definitions[$key]-} ]] || continue
    if fetch "$2" "/v2/apps$id/versions/$version" "$scratch/version" &&
      json=$(jq -ce --arg id "$id" --arg version "$version" 'select(.id == $id) | .version = $version' \
        "$scratch/version" 2>/dev/null); then
      definitions[$key]=$json fetched=yes
    else
      log_once "$id $version" "cannot fetch the definition of this version; its tasks are not added"
    fi
  done <<<"$answer"
  for key in "${!definitions[@]}"; do
    [[ $key != "$1 "* || -n ${used[$key]-} ]] || unset 'definitions[$key]'
  done
  [[ -z $fetched ]] || select_tasks "$1"
}

# Sets `answer` to the output of tasks.jq for the first address that returns a valid response.
poll_marathon() { # NAME
  local address
  for address in ${marathons[$1]}; do
    rm -f "$scratch/apps" "$scratch/tasks"
    if fetch "$address" /v2/apps "$scratch/apps" && fetch "$address" /v2/tasks "$scratch/tasks" &&
      select_tasks "$1" && fetch_versions "$1" "$address"; then
      prefer_address "$1" "$address"
      log_once "$1" "connected to $address"
      return 0
    fi
  done
  log_once "$1" "no valid response from ${marathons[$1]// /, }; servers are unchanged"
  return 1
}

# Moves a responsive address to the front of the list.
prefer_address() { # NAME ADDRESS
  local address order=$2
  for address in ${marathons[$1]}; do
    [[ $address == "$2" ]] || order+=" $address"
  done
  marathons[$1]=$order
}

# --- HAProxy -----------------------------------------------------------------------------------------------

admin_command() { printf '%s\n' "$1" | timeout 5 socat -t 5 - "UNIX-CONNECT:$socket"; }

# set_server BACKEND SLOT ARGUMENTS: on success, HAProxy's reply is empty or describes the change. Other replies are
# errors.
set_server() {
  local reply
  reply=$(admin_command "set server $1/$2 $3") || return 1
  case ${reply//$'\n'/} in
    '' | *' changed from '* | 'no need to change'*) ;;
    *) log "$1/$2 $3: $reply" && return 1 ;;
  esac
}

# The slots of the current backend, by name.
declare -A slot_address=() slot_state=() slot_sessions=()
read_slots() { # BACKEND COUNT
  local -a f
  local name text
  slot_address=() slot_state=() slot_sessions=()
  text=$(admin_command "show servers state $1") || return 1
  while read -r -a f; do
    if [[ ${f[3]-} == task[0-9]* ]] && ((${f[3]#task} <= $2)); then
      name=${f[3]}
      slot_address[$name]=${f[4]}:${f[18]}
      slot_state[$name]=$(admin_state "${f[6]}")
    fi
  done <<<"$text"
  ((${#slot_state[@]} > 0)) || return 1
  text=$(admin_command "show stat $1 4 -1") || return 1
  while IFS=, read -r -a f; do
    [[ ${f[1]-} != task* ]] || slot_sessions[${f[1]}]=${f[4]}
  done <<<"$text"
}

# Decodes srv_admin_state: bit 1 is forced maintenance, and bit 8 is forced drain.
admin_state() {
  if (($1 & 1)); then echo maint; elif (($1 & 8)); then echo drain; else echo ready; fi
}

changed=''

# Reconciles the slots with `desired`, which maps addresses to `ready` or `unknown`. New tasks are added before old ones
# are drained, so that the backend is never empty.
declare -A desired=() placed=()
apply() { # BACKEND COUNT
  placed=()
  read_slots "$1" "$2" || return 1
  keep_placed "$1"
  place_new "$1" maint
  retire_others "$1"
  place_new "$1" 'maint drain'
}

# Keeps the slots whose tasks are still desired.
keep_placed() { # BACKEND
  local name address
  for name in $(slot_names); do
    address=${slot_address[$name]}
    [[ ${slot_state[$name]} != maint && -n ${desired[$address]-} && -z ${placed[$address]-} ]] || continue
    [[ ${slot_state[$name]} == ready || ${desired[$address]} == ready ]] || continue
    placed[$address]=$name
    if [[ ${slot_state[$name]} == drain ]]; then change "$1" "$name" "state ready" "$address is enabled again"; fi
  done
}

place_new() { # BACKEND STATES
  local address
  for address in "${!desired[@]}"; do
    if [[ -z ${placed[$address]-} && ${desired[$address]} == ready ]]; then place "$1" "$address" "$2"; fi
  done
}

retire_others() { # BACKEND
  local name
  for name in $(slot_names); do
    if [[ ${placed[${slot_address[$name]}]-} != "$name" ]]; then retire "$1" "$name" "${slot_address[$name]}"; fi
  done
}

slot_names() { printf '%s\n' "${!slot_state[@]}" | sort -V; }

change() { # BACKEND SLOT WORDS SENTENCE
  set_server "$1" "$2" "$3" || return 0
  changed=yes
  log "$1/$2: $4"
}

retire() { # BACKEND SLOT ADDRESS
  case ${slot_state[$2]} in
    ready)
      change "$1" "$2" "state drain" "$3 is draining"
      slot_state[$2]=drain
      ;;
    drain)
      if [[ ${slot_sessions[$2]-0} == 0 ]]; then
        change "$1" "$2" "state maint" "$3 is removed"
        slot_state[$2]=maint
      fi
      ;;
  esac
}

# Prints a slot in one of STATES. Reusing a draining slot is safe: its open connections stay with the old task.
free_slot() { # STATES
  local state name
  for state in $1; do
    for name in $(slot_names); do
      if [[ ${slot_state[$name]} == "$state" ]]; then
        echo "$name"
        return
      fi
    done
  done
}

place() { # BACKEND ADDRESS STATES
  local name
  name=$(free_slot "$3")
  if [[ -z $name ]]; then
    [[ $3 == maint ]] || log_once "$1" "no free slot for $2; increase \`slots\` of the route"
    return
  fi
  # Going through maintenance closes idle connections to the previous task, which would otherwise be reused.
  if [[ ${slot_state[$name]} == drain ]]; then set_server "$1" "$name" "state maint" || return 0; fi
  set_server "$1" "$name" "addr ${2%:*} port ${2##*:}" || return 0
  change "$1" "$name" "state ready" "$2 is enabled"
  slot_state[$name]=ready slot_address[$name]=$2 placed[$2]=$name
}

# --- Polling ---

# Prints the address of a host, from the table, from the argument itself or from the resolver.
resolve() {
  local found
  if [[ -n ${address_of[$1]-} ]]; then
    echo "${address_of[$1]}"
  elif [[ $1 =~ ^[0-9]+\.[0-9]+\.[0-9]+\.[0-9]+$ ]]; then
    echo "$1"
  else
    found=$(timeout 5 getent ahostsv4 "$1") || return 1
    read -r found _ <<<"$found"
    address_of[$1]=$found
    echo "$found"
  fi
}

# Sets `desired` from the lines for one backend. Fails if the servers should be left unchanged.
read_desired() { # BACKEND
  local backend word host port state address lost=''
  desired=()
  while read -r backend word host port state; do
    [[ $backend == "$1" ]] || continue
    case $word in
      keep) log_once "$1" "$host $port $state; servers are unchanged" && return 1 ;;
      task)
        if address=$(resolve "$host"); then
          desired[$address:$port]=$state
        else
          log_once "host $host" "cannot be resolved"
          lost=yes
        fi
        ;;
      lacks) log_once "$1 $host" "tasks of this version have no reachable port $port and receive no requests" ;;
      is) lost=${lost:-no} ;;
    esac
  done <<<"$answer"
  # If no host could be resolved, the app would wrongly appear to have no tasks.
  [[ $lost == no ]] || ((${#desired[@]} > 0))
}

poll() {
  local name app
  changed=''
  for name in "${!marathons[@]}"; do
    poll_marathon "$name" || continue
    for app in "${apps[@]}"; do
      if grep -q "^${app% *} " <<<"$answer" && read_desired "${app% *}"; then
        apply "${app% *}" "${app##* }" || log_once "${app% *}" "HAProxy is not responding"
      fi
    done
  done
  [[ -z $changed ]] || save_state
}

# Saves the server state, so that HAProxy can start while Marathon is down.
save_state() {
  if ! { admin_command 'show servers state' >"$state_file.new" && mv "$state_file.new" "$state_file"; }; then log "cannot write $state_file"; fi
}

# --- Command line ---

once=''
case ${1-} in
  --check)
    table=$2
    read_table
    exit 0
    ;;
  --once) once=yes && shift ;;
esac
(($# == 3)) || {
  log "usage: haproxy-refresh [--once] TABLE SOCKET STATE | --check TABLE"
  exit 1
}
table=$1 socket=$2 state_file=$3
read_table
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
trap 'exit 0' TERM INT
while :; do
  poll
  [[ -z $once ]] || break
  sleep "$interval" &
  wait "$!"
done
