# shellcheck shell=bash
# Repeating requests while a scheduler is unreachable or elects a leader.
import common/messages launcher/engine launcher/process

retry_seconds=60
addresses=() # of the current scheduler; requests go to the first
reason=''    # why the last request failed

set_addresses() { addresses=("$@"); }
set_reason() { reason=$1; }

await_leader() {
  local since=$SECONDS logged=''
  until engine ping; do
    if ((SECONDS - since >= retry_seconds)) || [[ -n ${HERD_NO_RETRY-} ]]; then # see elsewhere.sh
      abort "$could_not_run" "$server is unreachable at ${addresses[*]} ($reason)"
    fi
    if [[ -z $logged ]]; then
      print_error "$server is unreachable ($reason); retrying for $retry_seconds seconds"
    fi
    logged=yes
    sleep 1
  done
}

# retry CHECK COMMAND...: runs a request through a leader change. A request that failed may still have taken effect, so
# it is repeated only if the command CHECK fails; pass `false` for an idempotent request. Schedulers report an election
# like other errors, so an error is final only if it recurs while there is a leader. Then this fails, with `reason` set.
retry() {
  local delay
  for delay in 0 1 2; do
    if "${@:2}"; then
      return 0
    fi
    sleep "$delay"
    await_leader
    if "$1"; then
      return 0
    fi
  done
  "${@:2}"
}
