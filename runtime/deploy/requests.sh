# shellcheck shell=bash
# The server of a session, which loads the runtime once and runs each request in a fork. remote/scripts/session.pl
# starts it, and describes its input and its output.
import common/capture common/paths common/project common/session_cache common/this_host host/facts

readonly session_directory=${generated_directory%/*}

status_fd=''         # where the statuses of the requests go
request=''           # "ID INPUT OUTPUT ERRORS"; empty at the end of the input
request_arguments=() # DEPLOYMENT IDENTITY HOST TOKEN OPERATION [ARG...]

# serve_requests FUNCTION: calls the function with the arguments of each request. Returns at the end of the input, while
# the running requests go on.
serve_requests() {
  local handler=$1
  trap '' PIPE HUP
  exec {status_fd}>&1
  use_session_cache "$session_directory"
  # A release without services lacks these, even if it has runtime/service.sh to retire a host.
  if [[ -e $generated_directory/runtime/job.sh && -e $generated_directory/runtime/prepare.sh ]]; then
    import job/main prepare/main service/main
  fi

  set +e # a failure must not end the server, and a condition would turn `set -e` off in the requests too
  while read_request; do
    if is_update_request; then
      request=$(serve_updates "$handler")
      [[ -n $request ]] || break
      read_request_arguments
    fi
    answer_request "$handler" &
  done
}

read_request() {
  request='' # it has been served
  read -r request && read_request_arguments
}

read_request_arguments() { mapfile -d '' request_arguments <"$session_directory/${request%% *}/arguments"; }

is_update_request() { [[ ${request_arguments[4]-} == update ]]; }

# serve_updates FUNCTION: serves this update and those that follow it, which share the facts about the host. Any other
# operation may change those, so this must run in a subshell, and prints the first request that it has not served.
serve_updates() {
  local handler=$1
  trap 'echo "$request"' EXIT
  set_project "${request_arguments[@]:0:2}"
  set_host "${request_arguments[2],,}"
  use_generated_directory "${path_of[releases]}/${request_arguments[5]}" || exit
  while is_update_request; do
    refresh_facts --for-update >&2 </dev/null
    answer_request "$handler" &
    read_request || exit
  done
}

# answer_request FUNCTION: runs the request with its streams, and prints its status.
answer_request() {
  local handler=$1 id input output errors
  read -r id input output errors <<<"$request"
  exec <"$input" >"$output" 2>"$errors" || exit
  # Scripts whose output is captured reach the caller here. It is a path, so that no daemon inherits the pipe.
  export HERD_PROGRESS=/proc/$BASHPID/fd/2
  keep_status run_request "$handler" "$session_directory/$id"
  echo "$id $REPLY" >&"$status_fd"
}

# run_request FUNCTION DIRECTORY
run_request() (
  set -e
  exec {status_fd}>&-
  HERD_WORK=$2
  if [[ -d $HERD_WORK/tree ]]; then
    use_generated_directory "$HERD_WORK/tree"
  fi
  "$1" "${request_arguments[@]}"
)
