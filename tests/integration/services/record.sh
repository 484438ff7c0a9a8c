#!/usr/bin/env bash
# Runs on a virtual host. Starts the fake engine on Docker's default socket and runs commands in sequence.
# For the Nth command, DIR/N.out has the output, DIR/N.code the exit status, and DIR/N.requests the API requests.
#
#   record.sh DIR COMMAND…      Each COMMAND is one argument for `bash -c`
set -euo pipefail

here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
directory=$1
shift
log=$directory/requests
: >"$log"
"$here/../../fakes/docker_engine.py" --socket /run/docker.sock --log "$log" --listen >"$directory/engine.out" 2>&1 &
engine=$!
trap 'kill "$engine"' EXIT
for ((i = 0; i < 100; ++i)); do
  if [[ -S /run/docker.sock ]]; then break; fi
  sleep 0.05
done
seen=0
number=0
for command in "$@"; do
  number=$((number + 1))
  code=0
  bash -c "$command" >"$directory/$number.out" 2>&1 || code=$?
  printf '%s\n' "$code" >"$directory/$number.code"
  tail -n "+$((seen + 1))" "$log" >"$directory/$number.requests"
  seen=$(wc -l <"$log")
done
