#!/bin/bash
# Health check: succeeds if Marathon's API names a leader, and prints the response. /ping would respond even while the
# API hangs. A follower proxies the request.
set -euo pipefail

# With credentials, every path requires a login. Source: mesosphere/marathon 9ee9f3c, api/HttpModule.scala.
credentials=${MARATHON_HTTP_CREDENTIALS:-${MESOSPHERE_HTTP_CREDENTIALS-}} login=''
if [[ -n $credentials ]]; then
  login="Authorization: Basic $(printf %s "$credentials" | base64 --wrap=0)"$'\r\n'
fi

address=${MARATHON_HTTP_ADDRESS:-0.0.0.0}
if [[ $address == 0.0.0.0 ]]; then address=127.0.0.1; fi
exec 3<>"/dev/tcp/$address/${MARATHON_HTTP_PORT:-8080}"
printf 'GET /v2/leader HTTP/1.0\r\nHost: %s\r\n%s\r\n' "$address" "$login" >&3
answer=$(timeout 4 cat <&3) || true
printf '%s\n%s\n' "${answer%%$'\r'*}" "${answer#*$'\r\n\r\n'}"
# While the password is being changed or removed, the leader still requires the previous one.
[[ $answer =~ ^HTTP/1\..\ (200|401) ]]
