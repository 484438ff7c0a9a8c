#!/bin/bash
# Health check of a member: succeeds on the primary once the passwords are set, and on a replica that receives the
# primary's WAL.
set -euo pipefail

[[ -e /run/postgresql/ready ]]
curl --silent --show-error --max-time 3 --cacert /run/postgresql/tls/ca.pem https://127.0.0.1:8008/primary \
  --write-out '{"status": %{http_code}}' |
  jq --exit-status --slurp --compact-output 'add | {role, state, replication_state}, .status == 200' && exit
[[ $(psql --no-psqlrc --tuples-only --no-align --command 'SELECT status FROM pg_stat_wal_receiver') == streaming ]]
