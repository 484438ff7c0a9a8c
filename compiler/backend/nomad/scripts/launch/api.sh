# shellcheck shell=bash
# --- API client ---

addresses=()     # the base URLs of the current Nomad service
tls_options=()   # curl's options for its certificates
server_name=''   # the name in the certificates of its servers
token=''         # its ACL token
retry_seconds=60 # timeout for a server that is unreachable or electing a leader
status=''        # HTTP status of the last response; 000 if there was none
work=''          # temporary directory; $work/response is the last response body
streams=()       # the process groups that follow logs, as arguments of `kill`

clean_up() {
  ((${#streams[@]} == 0)) || kill -- "${streams[@]}" 2>/dev/null || true
  rm -rf -- "$work"
}

# The directory holds secrets, so it is in memory if possible.
make_work_directory() {
  umask 077
  work=$(mktemp -d -p /dev/shm 2>/dev/null || mktemp -d) || die "$could_not_run" "cannot create a temporary directory"
  trap clean_up EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM HUP
}

# credential SECRET: prints the path of a secret of the Nomad service, or nothing if SECRET is `-`.
credential() {
  local path
  [[ $1 != - ]] || return 0
  for path in "${secret_files[$1]-}" "${HERD_SECRETS:+$HERD_SECRETS/$1}" "/var/lib/herd/secrets/$scheduler/$1"; do
    if [[ -r $path ]]; then
      printf '%s\n' "$path"
      return 0
    fi
  done
  die "$could_not_run" "cannot read the secret $1; run this script as root on a host of $scheduler, or see --help"
}

# connect ROW: prepares the requests to the Nomad service in a row of `schedulers`.
connect() {
  local ca certificate path
  local -a words
  read -ra words <<<"$1"
  scheduler=${words[0]}
  addresses=("${words[@]:4}")
  if [[ ${words[1]} == - ]]; then
    addresses=("${addresses[@]/#/http://}") server_name=${NOMAD_TLS_SERVER_NAME-}
  else
    addresses=("${addresses[@]/#/https://}") server_name=${NOMAD_TLS_SERVER_NAME:-server.global.nomad}
  fi
  [[ -z ${NOMAD_ADDR-} ]] || addresses=("${NOMAD_ADDR%/}")
  ca=${NOMAD_CACERT:-$(credential "${words[1]}")}
  certificate=${NOMAD_CLIENT_CERT:-$(credential "${words[2]}")}
  tls_options=(${ca:+--cacert "$ca"} ${certificate:+--cert "$certificate"} ${NOMAD_CLIENT_KEY:+--key "$NOMAD_CLIENT_KEY"})
  token=${NOMAD_TOKEN-}
  [[ -z $token ]] || return 0
  path=$(credential "${words[3]}")
  [[ -z $path ]] || token=$(<"$path")
}

# send ADDRESS PATH OPTION...: runs curl. The token goes through a pipe, which keeps it out of the process list.
send() {
  local base=$1 target=${1#*://}
  local -a route=()
  if [[ -n $server_name && $base == https://* ]]; then
    [[ $target =~ :[0-9]+$ ]] || target+=:443
    base=https://$server_name route=(--connect-to "::$target")
  fi
  curl --disable --silent --show-error --globoff --noproxy '*' --connect-timeout 5 "${tls_options[@]}" "${route[@]}" \
    --header @<(printf 'X-Nomad-Token: %s\n' "$token") "${@:3}" "$base$2"
}

reason() {
  if [[ $status == 000 ]]; then head -n 1 "$work/stderr"; else head -c 2000 "$work/response" | tr -s '\n\t' ' '; fi
}

is_electing() {
  [[ $status == @(000|429|502|503|504) ]] ||
    { [[ $status == 500 ]] && grep -qiE 'leader|not ready|connection (refused|reset)|EOF|shutdown' "$work/response"; }
}

# api METHOD PATH [BODY]: sends a request, and tries each address until one responds. On return, `status` is 2xx or 404.
api() {
  local since=$SECONDS logged='' tried=0
  while :; do
    : >"$work/response"
    status=$(send "${addresses[0]}" "$2" --max-time 60 --request "$1" ${3:+--data-binary "@$3"} \
      --output "$work/response" --write-out '%{http_code}' 2>"$work/stderr") || status=000
    is_electing || break
    addresses=("${addresses[@]:1}" "${addresses[0]}")
    ((++tried % ${#addresses[@]} == 0)) || continue
    ((SECONDS - since < retry_seconds)) || die "$could_not_run" "Nomad is unreachable at ${addresses[*]} ($(reason))"
    [[ -n $logged ]] || log_error "Nomad is unreachable ($(reason)); retrying for $retry_seconds seconds"
    logged=yes
    sleep 1
  done
  case $status in
    2?? | 404) ;;
    401 | 403) die "$could_not_run" "Nomad denied access ($(reason)); set NOMAD_TOKEN to a management token" ;;
    *) die "$failed" "Nomad rejected $1 ${2%%\?*}: $(reason)" ;;
  esac
}

# fetch FILE PATH: writes the response to a GET request to $work/FILE. A missing object becomes `null`.
fetch() {
  api GET "$2"
  [[ $status != 404 ]] || echo null >"$work/response"
  jq -e 'true' "$work/response" >/dev/null 2>&1 ||
    die "$could_not_run" "unexpected response from ${addresses[0]}, which may not be Nomad"
  mv -- "$work/response" "$work/$1"
}

# query FILE [OPTION]... FILTER: runs jq on $work/FILE.
query() { jq -r "${@:2}" "$work/$1"; }

# holds FILE [OPTION]... CONDITION: tests a jq condition on $work/FILE.
holds() { query "$1" -e "${@:2}" >/dev/null; }

# edit FILE [OPTION]... FILTER: replaces $work/FILE with the result of jq.
edit() {
  query "$@" >"$work/edited"
  mv -- "$work/edited" "$work/$1"
}
