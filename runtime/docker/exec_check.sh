# shellcheck shell=bash
# Health checks for images that may have no shell. The Docker client passes --health-cmd to /bin/sh, and only the Engine
# API accepts a command in the exec form.
import common/messages

# copy_with_exec_check TEMPLATE NAME COMMAND: creates a container like the container TEMPLATE, and prints its ID.
# COMMAND is a JSON array that starts with "CMD". An error may quote the container's variables.
copy_with_exec_check() {
  local template=$1 name=$2 command=$3 owner=$BASHPID body response
  if ! command -v jq >/dev/null; then
    log_error "a health check without a shell needs jq; install it, or run $prepare_host"
    return 1
  fi
  body=$(docker container inspect "$template" |
    jq --compact-output --argjson command "$command" "${runtime_files['docker/exec_check.jq']}") ||
    return

  response=$(docker system dial-stdio < <(send_engine_request "$owner" "/containers/create?name=$name" "$body")) ||
    true
  if [[ $response == 'HTTP/1.'[01]' 201 '* && $response =~ \"Id\":\ ?\"([0-9a-f]{64})\" ]]; then
    echo "${BASH_REMATCH[1]}"
  else
    printf '%s\n' "${response##*$'\r\n'}" >&2
    return 1
  fi
}

# send_engine_request PID PATH BODY: prints a POST request. The engine cancels a request when its input ends, so this
# keeps the pipe open until the reader or that process has gone.
send_engine_request() {
  local owner=$1 path=$2 body=$3
  printf 'POST %s HTTP/1.0\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s' "$path" "${#body}" "$body"
  exec tail --pid="$owner" --sleep-interval=0.1 --follow /dev/null 2>/dev/null
}
