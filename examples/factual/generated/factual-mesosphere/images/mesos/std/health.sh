#!/bin/bash
# Health check: succeeds if this master responds, whether or not it is the leader. Prints the status line and any
# redirect. The argument is another path to request.
set -euo pipefail

address=${MESOS_IP:-0.0.0.0}
if [[ $address == 0.0.0.0 ]]; then address=127.0.0.1; fi
exec 3<>"/dev/tcp/$address/${MESOS_PORT:-5050}"
printf 'GET %s HTTP/1.0\r\nHost: %s\r\n\r\n' "${1:-/master/health}" "$address" >&3
IFS= read -r -t 4 answer <&3
printf '%s\n' "${answer%$'\r'}"
while IFS= read -r -t 4 header <&3 && [[ $header != $'\r' ]]; do
  if [[ $header == Location:* ]]; then
    printf '%s\n' "${header%$'\r'}"
  fi
done
[[ $answer == HTTP/1.?\ 200* ]]
