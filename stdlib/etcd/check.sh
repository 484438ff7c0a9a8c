#!/bin/bash
# Check of an outcome: the member has room for writes. Otherwise it prints what is wrong, and exits with status 1.
# Source: https://etcd.io/docs/v3.5/op-guide/maintenance/#space-quota
set -euo pipefail

fail() { echo "$*" && exit 1; }

readonly advice="run \`etcdctl compact\` and \`etcdctl defrag\`, or raise the setting quota-backend-bytes"

alarms=$(etcdctl alarm list)
[[ $alarms != *NOSPACE* ]] || fail "etcd is full and refuses writes; $advice, and then run \`etcdctl alarm disarm\`"
[[ -z $alarms ]] || fail "etcd has raised an alarm: $alarms"

percent=$(curl --silent --show-error --fail http://127.0.0.1:2381/metrics | awk '
  $1 == "etcd_mvcc_db_total_size_in_bytes" { size = $2 }
  $1 == "etcd_server_quota_backend_bytes" { quota = $2 }
  END { printf "%d", (quota > 0 ? 100 * size / quota : 0) }')
((percent < 80)) || fail "warning: etcd uses $percent% of its quota; $advice"
