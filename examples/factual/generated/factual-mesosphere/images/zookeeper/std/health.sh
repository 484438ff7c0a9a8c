#!/bin/bash
# Health check: succeeds if this server is serving clients, in a quorum or standalone. Without a quorum the port is
# still open, but the reply to `srvr` has no `Mode:` line.
set -euo pipefail

exec 3<>"/dev/tcp/127.0.0.1/${PORT_CLIENT:-2181}"
printf srvr >&3
while IFS= read -r -t 3 line <&3; do
  if [[ $line == Mode:* ]]; then
    printf '%s\n' "$line"
    exit 0
  fi
done
printf 'zookeeper: no quorum yet\n' >&2
exit 1
