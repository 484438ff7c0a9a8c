# shellcheck shell=bash
# --- HTTP client ---

addresses=()    # the base URLs of the current scheduler; requests go to the first
leader_path=''  # a path that can be read only while there is a leader
server_name=''  # the name in the certificates of the servers, if it is not their address
curl_options=()
login=''        # a line of curl's configuration; a pipe keeps it out of the process list
login_hint=''   # the fix for a denied request
status=''       # HTTP status of the last response, whose body is $work/response; 000 if there was none

# set_login OPTION VALUE: sets the option of curl that authenticates requests.
set_login() {
  local value=${2//\\/\\\\}
  login="$1 = \"${value//\"/\\\"}\""
}

# credential SECRET [OWNER]: prints the path of a secret of a scheduler, or nothing if SECRET is `-`.
credential() {
  local path owner=${2-$scheduler}
  [[ $1 != - ]] || return 0
  for path in "${secret_files[$1]-}" "${HERD_SECRETS:+$HERD_SECRETS/$1}" /var/lib/herd/{,env-}secrets/"$owner/$1"; do
    if [[ -r $path ]]; then
      printf '%s\n' "$path"
      return 0
    fi
  done
  die "$could_not_run" "cannot read the secret $1; run this script as root on a host of $owner, or see --help"
}

# use_credentials OPTION SECRET [OWNER]: logs in with the user:password in the file that an option of this script names,
# or else in a `credential`.
use_credentials() {
  local file=${given[$1]-} permissions line
  login='' login_hint="pass --$1 with a file that contains user:password"
  if [[ -z $file ]]; then
    file=$(credential "${@:2}") || exit
    [[ -z $file ]] || set_login user "$(<"$file")"
    return 0
  fi
  [[ -f $file && -r $file ]] || die "$could_not_run" "cannot read the credentials file $file"
  permissions=$(stat -L -c %a -- "$file") line=$(head -n 1 -- "$file")
  [[ $permissions == *00 ]] || die "$could_not_run" "$file is accessible to other users (mode $permissions); run chmod 600 on it"
  [[ $line == ?*:* ]] || die "$could_not_run" "the first line of $file is not user:password"
  set_login user "$line"
}

# use_addresses GIVEN DECLARED: sets `addresses` to the user's URL, or else to the space-separated declared ones.
use_addresses() {
  [[ $1 =~ ^$|^https?://[^/@\ ]+/?$ ]] || die "$could_not_run" "the address of $server must be http://HOST:PORT; $login_hint"
  read -ra addresses <<<"${1:-$2}"
  ((${#addresses[@]})) || die "$could_not_run" "the address of $server is unknown; pass --${server,,} http://HOST:PORT"
}

# send PATH OPTION...: runs curl.
send() {
  local base=${addresses[0]%/} target
  local -a route=()
  if [[ -n $server_name && $base == https://* ]]; then
    target=${base#*://}
    [[ $target =~ :[0-9]+$ ]] || target+=:443
    base=https://$server_name route=(--connect-to "::$target")
  fi
  curl --disable --silent --show-error --globoff --connect-timeout 5 --config <(printf '%s\n' "$login") \
    "${curl_options[@]}" "${route[@]}" "${@:2}" "$base$1"
}

# Prints the message of an error response in one line, without a stack trace or an HTML page.
error_message() {
  query response -Rs '([fromjson? | objects | [(.message | strings | split("\n")[0]),
      (.details[]? | if type == "object" then "\(.path): \(.errors | join(", "))" else tostring end)] | join("; ")][0]
    // select(startswith("<") | not))[:2000] | gsub("\\s+"; " ")'
}

# request METHOD PATH [BODY]: sends one request with the file $work/BODY. Fails if its outcome is unknown.
request() {
  : >"$work/response"
  status=$(send "$2" --max-time 60 --request "$1" --header 'Accept: application/json' --header 'Content-Type: application/json' \
    ${3:+--data-binary "@$work/$3"} --output "$work/response" --write-out '%{http_code}' 2>"$work/stderr") || status=000
  case $status in
    2?? | 404) reason="HTTP $status" ;;
    000) reason=$(head -n 1 "$work/stderr") ;;
    3??) die "$could_not_run" "${addresses[0]} responded with a redirect (HTTP $status); use the direct address of $server" ;;
    401 | 403) die "$could_not_run" "$server denied access (HTTP $status); $login_hint" ;;
    *) reason="HTTP $status: $(error_message)" ;;
  esac
  [[ $status != @(000|429|5??) ]]
}

# Moves an address that reaches the leader to the front, or fails.
ping_server() {
  for _ in "${addresses[@]}"; do
    if request GET "$leader_path"; then return 0; fi
    addresses=("${addresses[@]:1}" "${addresses[0]}")
  done
  return 1
}

# api METHOD PATH [BODY]: sends an idempotent request. Exits unless it succeeds, or reads or deletes something absent.
api() {
  if retry false request "$@" && [[ "$1 $status" == @(* 2??|GET 404|DELETE 404) ]]; then return 0; fi
  die "$failed" "$server rejected $1 ${2%%\?*}: $reason"
}

# start_once METHOD PATH: starts a run of a job with a request that must not be repeated.
start_once() {
  request "$@" || die "$failed" "$server did not confirm the run ($reason); $id may have been started"
  [[ $status == 2?? ]] || die "$failed" "$server did not start $id: $reason"
}

# fetch FILE PATH [CONDITION]: writes a JSON response to $work/FILE, or `null` for status 404. Exits unless the response
# satisfies the jq CONDITION.
fetch() {
  api GET "$2"
  if [[ $status == 404 ]]; then
    echo null >"$work/response"
  elif ! holds response --slurp "length == 1 and (.[0] | ${3:-true})" 2>/dev/null; then
    die "$could_not_run" "unexpected response to $2 from ${addresses[0]}, which may not be $server"
  fi
  mv -- "$work/response" "$work/$1"
}
