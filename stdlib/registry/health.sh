#!/bin/bash
# Health check: succeeds if the registry is running and can access its storage. The debug port never uses TLS.
set -euo pipefail

exec 3<>/dev/tcp/127.0.0.1/5001
printf 'GET /debug/health HTTP/1.0\r\n\r\n' >&3
IFS= read -r -t 3 answer <&3
printf '%s\n' "$answer"
[[ $answer == 'HTTP/1.'?' 200 '* ]]
