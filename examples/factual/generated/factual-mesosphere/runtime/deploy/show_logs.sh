#!/bin/sh
# show_logs.sh SERVICE OWNER [OPTION...]: runs `docker logs`, unless the service on this host belongs to a deployment
# other than OWNER, which is the last line of its history; see host/records.sh.
#
# This is a program, not a module. `herdc logs` passes its text to `sh -c`, as a user who need not be root.
service=$1 wanted=$2
shift 2
for claim in "${HERD_ROOT-}"/var/lib/herd/owners/*/services/"$service"; do
  if [ -e "$claim" ] && owner=$(tail -n 1 "${claim%/services/*}/history") && [ "$owner" != "$wanted" ]; then
    echo "$service on this host belongs to another deployment: $owner" >&2
    exit 2
  fi
done
exec docker logs "$@" "$service"
