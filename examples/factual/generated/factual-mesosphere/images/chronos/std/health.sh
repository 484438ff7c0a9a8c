#!/bin/bash
# Health check: succeeds if this instance responds, and the leading Mesos master lists Chronos as an active framework.
# /ping alone also succeeds if Chronos has never registered. A standby instance is healthy if the leader has registered.
#
# Marathon replaces an unhealthy task, so an instance that has seen a registration tolerates elections: it stays healthy
# while the masters have no leader, and for $grace_seconds while Chronos has none.
set -uo pipefail

readonly grace_seconds=300 seen=/tmp/chronos-registered

# get HOST:PORT PATH [USER:PASSWORD]: prints the response. The pipe keeps the password out of the process list.
get() {
  local login=''
  if [[ -n ${3-} ]]; then
    login="Authorization: Basic $(printf %s "$3" | base64 --wrap=0)"$'\r\n'
  fi
  # shellcheck disable=SC2016 # the inner shell expands this
  printf 'GET %s HTTP/1.0\r\nHost: %s\r\n%s\r\n' "$2" "$1" "$login" |
    timeout 3 bash -c 'exec 3<>"/dev/tcp/${0/://}" && cat >&3 && cat <&3' "$1" 2>/dev/null
}

fail() { echo "$1" && exit 1; }

# With a password, every path responds with 401.
[[ $(get "${SETTING_http_address:-127.0.0.1}:$PORT0" /ping) =~ ^HTTP/1\..\ (200|401) ]] ||
  fail "Chronos does not respond"
[[ -n ${CHRONOS_MASTERS-} ]] || exit 0

mesos_login=${CHRONOS_MESOS_PASSWORD:+${SETTING_mesos_authentication_principal-}:$CHRONOS_MESOS_PASSWORD}
for master in ${CHRONOS_MASTERS//,/ }; do
  answer=$(get "$master" /master/state-summary "$mesos_login")
  [[ ! $answer =~ ^HTTP/1\..\ 40[13] ]] || exit 0 # Chronos lacks a login that can read the list
  [[ $answer =~ ^HTTP/1\..\ 200 ]] || continue    # the others redirect to the leader
  # A framework's `active` follows its `name`. Source: ClusterD 1.11.0-0.9.0, src/master/readonly_handler.cpp.
  if grep -qP "\"name\":\"\\Q${SETTING_mesos_framework_name:-chronos}\\E\"((?!\"active\":).)*\"active\":true" \
    <<<"$answer"; then
    touch "$seen"
    exit 0
  fi
  [[ -n $(find "$seen" -newermt "-$grace_seconds seconds" 2>/dev/null) ]] ||
    fail "Chronos is not registered with the master $master"
  exit 0
done
[[ -e $seen ]] || fail "no leading master responds at $CHRONOS_MASTERS"
touch "$seen"
