#!/bin/sh
# Usage: probe.sh NAME=ADDRESS:PORT…
# Prints each argument, followed by `open`, `refused` or another error.
for target in "$@"; do
  endpoint=${target#*=}
  if error=$(nc -w 20 "${endpoint%:*}" "${endpoint#*:}" -e true 2>&1); then
    echo "$target open"
  else
    echo "$target ${error##*Connection }"
  fi
done
