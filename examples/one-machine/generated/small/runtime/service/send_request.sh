#!/bin/bash
# send_request.sh HTTP|TCP ADDRESS PORT HOST PATH: sends one health check. If it fails, prints the reason.
#
# This is a program, not a module, so that `timeout` can end it. Hosts may have no curl.
protocol=$1 address=$2 port=$3 host=$4 path=$5

if ! { exec 3<>"/dev/tcp/$address/$port"; } 2>/dev/null; then
  echo 'cannot connect'
  exit 1
fi
[[ $protocol == HTTP ]] || exit 0

# Bash writes one line at a time, and a server may answer and hang up after the first.
trap '' PIPE
printf 'GET %s HTTP/1.1\r\nHost: %s\r\nUser-Agent: herdc\r\nConnection: close\r\n\r\n' "$path" "$host" >&3 2>/dev/null
read -r -n 200 status_line <&3 2>/dev/null
if [[ ! $status_line =~ ^HTTP/1\.[01]\ [23][0-9][0-9] ]]; then
  echo "GET $path returned \"${status_line%$'\r'}\""
  exit 1
fi
