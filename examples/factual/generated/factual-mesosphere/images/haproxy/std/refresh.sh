#!/bin/bash
# Keeps HAProxy's server slots in sync with the tasks of Marathon and Nomad, through HAProxy's admin socket.
#
#   haproxy-refresh TABLE SOCKET STATE          Poll forever, and save the server state to the file STATE
#   haproxy-refresh --once TABLE SOCKET STATE   Poll once
#   haproxy-refresh --check TABLE               Exit with status 0 if TABLE is valid
#
# Servers are left unchanged while a scheduler is unreachable or its responses are invalid. A task that disappears is
# drained: it receives no new requests, and its slot is freed when its last connection closes.
#
#   HAPROXY_REFRESH_SECONDS        Polling interval (default: 2)
#   HAPROXY_MARATHON_CREDENTIALS   File that contains `user:password` for Marathon, if it exists
#   HAPROXY_API_SECRETS            Prefix of the paths of the secrets that the table names
#   HAPROXY_SETTLED                File to which each group of slots is appended once it has only its own tasks
set -euo pipefail
export LC_ALL=C

readonly library=${HAPROXY_LIBRARY:-/usr/local/lib}
readonly interval=${HAPROXY_REFRESH_SECONDS:-2}
readonly credentials=${HAPROXY_MARATHON_CREDENTIALS:-}
readonly secrets=${HAPROXY_API_SECRETS:-/run/secrets/}
readonly settled_file=${HAPROXY_SETTLED:-/dev/null}
readonly max_response_bytes=$((64 << 20))

log() { printf 'haproxy-refresh: %s\n' "$*" >&2; }

# Logs a message unless it repeats the last one for the same topic.
declare -A last_message=()
log_once() { # TOPIC SENTENCE
  if [[ ${last_message[$1]-} != "$2" ]]; then
    log "$1: $2"
  fi
  last_message[$1]=$2
}

# --- The app table ---

declare -A schedulers=() # addresses by name, the most recently responsive one first
declare -A engine_of=()  # "marathon" or "nomad", by name
declare -A tls_of=()     # "SERVER-NAME CA-SECRET [CERTIFICATE-SECRET]", by name
declare -A address_of=() # by host name, for the hosts that are not in the table

read_table() {
  local kind first second rest number=0
  while read -r kind first second rest; do
    number=$((number + 1))
    case $kind in
      '' | '#'* | host | credentials) ;;
      marathon | nomad)
        schedulers[$first]="${schedulers[$first]-}${schedulers[$first]+ }$second"
        engine_of[$first]=$kind
        ;;
      tls) tls_of[$first]="$second $rest" ;;
      app)
        if [[ ! $rest =~ ^[A-Za-z0-9./-]+\ [^\ ]+\ [0-9]+(\ [^\ ]+)?$ ]]; then
          bad_table "$number"
        fi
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
  [[ -e $credentials ]] || return 0
  IFS= read -r text <"$credentials" || [[ -n $text ]] || return 0
  text=${text//\\/\\\\}
  printf 'user = "%s"\n' "${text//\"/\\\"}"
}

fetch() { # ADDRESS PATH FILE
  curl_settings | curl --config - --silent --fail --max-time 10 --max-filesize "$max_response_bytes" \
    --header 'Accept: application/json' --output "$3" "http://$1$2"
}

# Definitions of app versions other than the current one, as JSON, by "MARATHON APP-ID VERSION". A version never
# changes.
declare -A definitions=()

# Runs tasks.jq on the fetched apps and tasks and on the cached definitions, and sets `answer` to its output.
answer=''
select_tasks() { # NAME
  local key
  for key in "${!definitions[@]}"; do
    if [[ $key == "$1 "* ]]; then
      printf '%s\n' "${definitions[$key]}"
    fi
  done >"$scratch/versions"
  answer=$(jq -rn --arg marathon "$1" --rawfile table "$table" --slurpfile apps "$scratch/apps" \
    --slurpfile tasks "$scratch/tasks" --slurpfile versions "$scratch/versions" \
    -f "$library/haproxy-tasks.jq" 2>/dev/null)
}

# Fetches the definitions that `answer` lists and the cache lacks, updates `answer`, and drops unused definitions.
fetch_versions() { # NAME ADDRESS
  local id version key json fetched=''
  local -A used=()
  while read -r _ id version; do
    key="$1 $id $version"
    used[$key]=yes
    [[ -z ${definitions[$key]-} ]] || continue
    if fetch "$2" "/v2/apps$id/versions/$version" "$scratch/version" &&
      json=$(jq -ce --arg id "$id" --arg version "$version" 'select(.id == $id) | .version = $version' \
        "$scratch/version" 2>/dev/null); then
      definitions[$key]=$json fetched=yes
    else
      log_once "$id $version" "cannot fetch the definition of this version; its tasks are not added"
    fi
  done < <(grep '^@version ' <<<"$answer" | sort -u)
  for key in "${!definitions[@]}"; do
    if [[ $key == "$1 "* && -z ${used[$key]-} ]]; then
      unset 'definitions[$key]'
    fi
  done
  if [[ -n $fetched ]]; then
    select_tasks "$1"
  fi
}

query_marathon() { # NAME ADDRESS
  rm -f "$scratch/apps" "$scratch/tasks"
  fetch "$2" '/v2/apps?embed=apps.readiness' "$scratch/apps" && fetch "$2" /v2/tasks "$scratch/tasks" &&
    select_tasks "$1" &&
    fetch_versions "$1" "$2"
}

# --- Nomad ---

# Fetches all services over one connection. The reads are not `stale`, so that a server without a leader fails instead
# of returning an old list.
query_nomad() { # NAME ADDRESS
  local url=http://$2 name ca certificate count
  local -a options=()
  if [[ -n ${tls_of[$1]-} ]]; then
    read -r name ca certificate <<<"${tls_of[$1]}"
    url=https://$name
    options=(--connect-to "::$2" --cacert "$secrets$ca" ${certificate:+--cert "$secrets$certificate"})
  fi
  awk -v nomad="$1" -v url="$url" '
    function add(service) { if (service != "" && !seen[service]++) print "url = " url "/v1/service/" service }
    $1 == "app" && $3 == nomad { add($4); add($7) }' "$table" >"$scratch/urls" || return 1
  count=$(wc -l <"$scratch/urls")
  if ! curl --config "$scratch/urls" --silent --show-error --fail --fail-early --connect-timeout 2 --max-time 10 \
    --max-filesize "$max_response_bytes" "${options[@]}" >"$scratch/services" 2>"$scratch/error"; then
    log_once "$1 at $2" "$(sed 's/ after [0-9]* m[a-z]*//; q' "$scratch/error")"
    return 1
  fi
  unset 'last_message[$1 at $2]'
  answer=$(jq -rn --arg nomad "$1" --argjson count "$count" --rawfile table "$table" -f "$library/haproxy-nomad.jq" \
    "$scratch/services" 2>/dev/null)
}

# --- Schedulers ---

# Sets `answer` to the tasks that the first address with a valid response lists, in the format of tasks.jq.
poll_scheduler() { # NAME
  local address
  for address in ${schedulers[$1]}; do
    if "query_${engine_of[$1]}" "$1" "$address"; then
      prefer_address "$1" "$address"
      log_once "$1" "connected to $address"
      return 0
    fi
  done
  log_once "$1" "no valid response from ${schedulers[$1]// /, }; servers are unchanged"
  return 1
}

# Moves a responsive address to the front of the list.
prefer_address() { # NAME ADDRESS
  local address order=$2
  for address in ${schedulers[$1]}; do
    if [[ $address != "$2" ]]; then
      order+=" $address"
    fi
  done
  schedulers[$1]=$order
}

# --- HAProxy -----------------------------------------------------------------------------------------------

admin_command() { printf '%s\n' "$1" | timeout 5 socat -t 5 - "UNIX-CONNECT:$socket"; }

# Sends commands that change servers. On success, HAProxy's reply is empty or describes the change.
change_servers() { # COMMANDS
  admin_command "$1" 2>&1 | grep -v -E '^$| changed from |^no need to change|^health check port updated' |
    sed 's/^/haproxy-refresh: /' >&2 || true
}

# --- Polling ---

# Prints a `host` line for each host of a task that is neither an address nor in the table, and that can be resolved.
resolve_hosts() {
  local host found
  while read -r host; do
    if [[ -z ${address_of[$host]-} ]]; then
      # An agent may have registered as NAME.DOMAIN.
      if ! found=$(timeout 5 getent ahostsv4 "$host") &&
        ! found=$(awk -v name="${host%%.*}" \
          '$1 == "host" && $2 == name { print $3; ok = 1 } END { exit !ok }' "$table"); then
        log_once "host $host" "cannot be resolved"
        continue
      fi
      address_of[$host]=${found%% *}
    fi
    printf 'host %s %s\n' "$host" "${address_of[$host]}"
  done < <(awk 'FILENAME == ARGV[1] { if ($1 == "host") known[$2] = 1; next }
    $2 == "task" && $3 !~ /^[0-9.]+$/ && !known[$3]++ { print $3 }' "$table" "$scratch/answers")
}

# Prints HAProxy's statistics if a server is draining. They are large, and only needed then.
session_counts() {
  awk 'int($7 / 8) % 2 { exit 1 }' "$scratch/state" || admin_command 'show stat -1 4 -1'
}

declare -A settled=() # the groups in $settled_file

# Reads all slots with two commands and changes them in batches, because each connection to HAProxy costs a process.
poll() {
  local name kind rest changed=''
  for name in "${!schedulers[@]}"; do
    if poll_scheduler "$name"; then printf '%s\n' "$answer"; fi
  done >"$scratch/answers"
  [[ -s $scratch/answers ]] || return 0
  { cat "$table" && resolve_hosts; } >"$scratch/table"
  if ! admin_command 'show servers state' >"$scratch/state" || ! session_counts >"$scratch/stat"; then
    log_once HAProxy "not responding"
    return 0
  fi
  awk -f "$library/haproxy-slots.awk" "$scratch"/{table,answers,state,stat} >"$scratch/plan"
  while read -r kind rest; do
    case $kind in
      run) change_servers "$rest" && changed=yes ;;
      log) log "$rest" ;;
      settled)
        if [[ -z ${settled[$rest]-} ]]; then
          printf '%s\n' "$rest" >>"$settled_file" && settled[$rest]=yes
        fi
        ;;
      once) log_once "${rest%% *}" "${rest#* }" ;;
    esac
  done <"$scratch/plan"
  if [[ -n $changed ]]; then
    save_state
  fi
}

# Saves the server state, so that HAProxy can start while a scheduler is down.
save_state() {
  if ! { admin_command 'show servers state' >"$state_file.new" && mv "$state_file.new" "$state_file"; }; then
    log "cannot write $state_file"
  fi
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
  # The interval includes the duration of the poll.
  if [[ -z $once ]]; then
    sleep "$interval" &
    timer=$!
  fi
  poll
  [[ -z $once ]] || break
  wait "$timer"
done
