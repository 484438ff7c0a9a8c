# shellcheck shell=bash
# The operations that run the command of the cluster's alerts. docs/reference/alerts.md describes its protocol.
import common/messages common/paths deploy/scripts docker/answers docker/client docker/containers

# run_notifier SECONDS SERVICE COMMAND...: runs the command in the container of a service, and prints its output as the
# log. Exits with status 3 if that is not running.
run_notifier() {
  local seconds=$1 name=$2 id
  if ! has_docker_client || ! find_own_container "$name" || [[ ${container[$REPLY.state]} != running ]]; then
    die "$waiting" "$name is not running on this host"
  fi
  id=$REPLY
  container_message "$seconds" exec "$id" "${@:3}" >&2 || exit "$failed"
}

# test_alerts SECONDS SERVICE COMMAND...: has the reports of this host include a test alert, until the command has seen
# its message.
test_alerts() {
  local seconds=$1 marker=${path_of[test_alert]}
  # shellcheck disable=SC2064 # expand the variable now, because it is local
  trap "rm -f -- ${marker@Q}" EXIT
  make_run_directory
  echo "$EPOCHSECONDS" >"$marker"
  run_notifier "$((seconds + 60))" "${@:2}" await-test "$seconds"
}
