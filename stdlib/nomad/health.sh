#!/bin/bash
# Health check: succeeds if the server reaches a leader, the token is valid, and start.sh has set up the ACLs.
set -euo pipefail
# shellcheck source=/dev/null # api.sh
source /usr/local/lib/nomad-api.sh
api "127.0.0.1:$PORT_HTTP" acl/policy/anonymous --max-time 4 --output /dev/null
