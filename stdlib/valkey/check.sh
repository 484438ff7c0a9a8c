#!/bin/bash
# Check of an outcome: the server writes its data to disk. Otherwise it prints what is wrong, and exits with status 1.
# Source of the fields: https://valkey.io/commands/info/
set -euo pipefail

fail() { echo "$*" && exit 1; }

info=$(valkey-cli -e info persistence)
failed=$(grep --only-matching --max-count=1 '^[a-z_]*_status:err' <<<"$info") || true
[[ -z $failed ]] || fail "the server cannot write its data ($failed); see its log, and the free space of its volume"
[[ ${SETTING_APPENDONLY:-yes} != yes || $info == *aof_enabled:1* ]] ||
  fail "the log of changes has been turned off; run \`valkey-cli config set appendonly yes\`"

# After a rewrite, the server may have both the new log and the deleted one open.
logs=$(find /proc/[0-9]*/fd -lname '/data/*.aof*' -printf '%l\n' 2>/dev/null) || true
[[ -z $logs ]] || grep --quiet '\.aof$' <<<"$logs" ||
  fail "the server writes to a deleted log, so a restart would lose its data; run \`valkey-cli bgrewriteaof\`"
