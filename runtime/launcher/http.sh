# shellcheck shell=bash
# The HTTP client, for the engines whose scheduler has such an API.
import common/messages common/paths common/untrusted
import launcher/current launcher/engine launcher/json launcher/options launcher/process launcher/retries launcher/tables

leader_path=''  # a path that can be read only while there is a leader
server_name=''  # the name in the certificates of the servers, if it is not their address
curl_options=() # for every request
login=''        # a line of curl's configuration; a pipe keeps it out of the process list
login_hint=''   # the fix for a denied request
status=''       # HTTP status of the last response, whose body is $work/response; 000 if there was none

mesos_login='' mesos_login_owner='' # see set_mesos_login

# --- Connecting ---

# use_server PRODUCT LEADER_PATH
use_server() {
  set_server "$1"
  leader_path=$2
}

# use_tls SERVER_NAME [CURL_OPTION...]
use_tls() {
  server_name=$1
  curl_options=("${@:2}")
}

# reset_login HINT: sends the further requests without a login.
reset_login() {
  login=''
  login_hint=$1
}

# set_login OPTION VALUE: sets the option of curl that authenticates requests.
set_login() {
  local value=${2//\\/\\\\}
  login="$1 = \"${value//\"/\\\"}\""
}

# find_credential SECRET SERVICE: prints the path of a secret of a scheduler, or fails.
find_credential() {
  local secret=$1 service=$2 path
  for path in "${secret_files[$secret]-}" "${HERD_SECRETS:+$HERD_SECRETS/$secret}" \
    "${path_of[secrets]/<service>/$service}/$secret" "${path_of['env-secrets']/<service>/$service}/$secret"; do
    if [[ -r $path ]]; then
      printf '%s\n' "$path"
      return 0
    fi
  done
  return 1
}

# credential SECRET [SERVICE]: like find_credential, but exits on failure, and prints nothing if SECRET is `-`.
credential() {
  local secret=$1 service=${2-$scheduler}
  if [[ $secret == - ]] || find_credential "$secret" "$service"; then
    return 0
  fi
  abort "$could_not_run" "cannot read the secret $secret;" \
    "$(advice "run this script as root on a host of $service, or see --help" \
      "run \`herdc deploy --only $(quoted "$service")\`")"
}

# use_credentials OPTION SECRET [SERVICE]: logs in with the user:password in the file that an option of this script
# names, or else in a `credential`.
use_credentials() {
  local file=${given[$1]-} permissions line
  reset_login "pass $(advice "--$1" "$(launch_option "--$1=FILE")") with a file that contains user:password"
  if [[ -z $file ]]; then
    file=$(credential "${@:2}") || exit
    if [[ -n $file ]]; then
      set_login user "$(<"$file")"
    fi
    return 0
  fi

  [[ -f $file && -r $file ]] || abort "$could_not_run" "cannot read the credentials file $file"
  permissions=$(stat -L -c %a -- "$file") line=$(head -n 1 -- "$file")
  [[ $permissions == *00 ]] ||
    abort "$could_not_run" "$file is accessible to other users (mode $permissions); run chmod 600 on it"
  [[ $line == ?*:* ]] || abort "$could_not_run" "the first line of $file is not user:password"
  set_login user "$line"
}

# set_mesos_login PRINCIPAL:SECRET MARATHON: names the login of a Marathon for its masters, which is `-` if it has none.
set_mesos_login() {
  mesos_login=$1
  mesos_login_owner=$2
}

# Sends the further requests with that login if this host has it, and otherwise without one.
use_mesos_login() {
  local file
  reset_login "the masters require a login, which this script takes from a host of Marathon"
  if [[ $mesos_login == *:* ]] && file=$(find_credential "${mesos_login##*:}" "$mesos_login_owner"); then
    set_login user "${mesos_login%:*}:$(<"$file")"
  fi
}

# use_addresses GIVEN DECLARED: sends the requests to the user's URL, or else to the space-separated declared ones.
use_addresses() {
  local -a urls
  [[ $1 =~ ^$|^https?://[^/@\ ]+/?$ ]] ||
    abort "$could_not_run" "the address of $server must be http://HOST:PORT; $login_hint"
  read -ra urls <<<"${1:-$2}"
  ((${#urls[@]})) ||
    abort "$could_not_run" "the address of $server is unknown; pass $(launch_option "--${server,,}=http://HOST:PORT")"
  set_addresses "${urls[@]}"
}

# --- Requests ---

# send PATH OPTION...: runs curl.
send() {
  local base=${addresses[0]%/} target
  local -a route=()
  if [[ -n $server_name && $base == https://* ]]; then
    target=${base#*://}
    if [[ ! $target =~ :[0-9]+$ ]]; then
      target+=:443
    fi
    base=https://$server_name route=(--connect-to "::$target")
  fi
  curl --disable --silent --show-error --globoff --connect-timeout 5 --config <(printf '%s\n' "$login") \
    "${curl_options[@]}" "${route[@]}" "${@:2}" "$base$1"
}

# request METHOD PATH [BODY]: sends one request with the file $work/BODY. Fails if its outcome is unknown.
request() {
  local verb=$1 path=$2 body=${3-}
  : >"$work/response" || abort_unwritable
  status=$(limit_download send "$path" --max-time 60 --request "$verb" --header 'Accept: application/json' \
    --header 'Content-Type: application/json' ${body:+--data-binary "@$work/$body"} \
    --output "$work/response" --write-out '%{http_code}' 2>"$work/stderr") || status=000

  case $status in
    2?? | 404) set_reason "HTTP $status" ;;
    000) set_reason "$(head -n 1 "$work/stderr")" ;;
    3??)
      abort "$could_not_run" \
        "${addresses[0]} responded with a redirect (HTTP $status); use the direct address of $server"
      ;;
    401 | 403) abort "$could_not_run" "$server denied access (HTTP $status); $login_hint" ;;
    *) set_reason "HTTP $status: $(query response -Rs launcher/error_message.jq)" ;;
  esac
  [[ $status != @(000|429|5??) ]]
}

# Moves an address that reaches the leader to the front, or fails.
find_leader() {
  for _ in "${addresses[@]}"; do
    if request GET "$leader_path"; then
      return 0
    fi
    set_addresses "${addresses[@]:1}" "${addresses[0]}"
  done
  return 1
}

# api METHOD PATH [BODY]: sends an idempotent request. Exits unless it succeeds, or reads or deletes something absent.
api() {
  if retry false request "$@" && [[ "$1 $status" == @(* 2??|GET 404|DELETE 404) ]]; then
    return 0
  fi
  abort "$failed" "$server rejected $1 ${2%%\?*}: $reason"
}

# start_once METHOD PATH: starts a run of a job with a request that must not be repeated.
start_once() {
  request "$@" || abort "$failed" "$server did not confirm the run ($reason); $id may have been started"
  [[ $status == 2?? ]] || abort "$failed" "$server did not start $id: $reason"
}

# fetch FILE PATH [CONDITION]: writes a JSON response to $work/FILE, or `null` for status 404. Exits unless the response
# satisfies the jq CONDITION.
fetch() {
  local file=$1 path=$2 condition=${3:-true}
  api GET "$path"
  if [[ $status == 404 ]]; then
    echo null >"$work/response" || abort_unwritable
  elif ! holds response --slurp "length == 1 and (.[0] | $condition)" 2>/dev/null; then
    abort "$could_not_run" "unexpected response to $path from ${addresses[0]}, which may not be $server"
  fi
  mv -- "$work/response" "$work/$file" || abort_unwritable
}
