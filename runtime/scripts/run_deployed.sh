#!/bin/bash
# run_deployed.sh DEPLOYMENT SERVICE HOST [OPTION...]: runs the script that last deployed a service to this host.
#
# This is a program, not a module. `herdc exec` passes its text to `bash -c`, because it needs the standard input.
script=${HERD_ROOT-}/var/lib/herd/releases/$1/services/$2/core/$2.sh
if [[ ! -e $script ]]; then
  echo "it has not been deployed to this host" >&2
  exit 2
fi
HERD_HOST=$3 exec "$script" "${@:4}"
