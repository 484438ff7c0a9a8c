#!/bin/bash
# Removes the members that are no longer declared. New members add themselves; see start.sh.
#
#   etcd-members 'NAME PEER_URL CLIENT_URL'... plan|apply
#
# Prints "remove NAME" for each. Exit status: 0 success, 1 failure, 3 a remaining member is not healthy.
# shellcheck disable=SC2034,SC2154 # variables are shared with lib.sh
set -euo pipefail
# shellcheck source=/dev/null # lib.sh
source /usr/local/lib/etcd.sh
declared=("${@:1:$#-1}")
readonly operation=${!#}

wait_because() { echo "$*" && exit 3; }

read_members "$ETCDCTL_ENDPOINTS" || wait_because "this member is not part of a quorum"
for member in "${members[@]}"; do
  IFS=, read -r id _ name peer_url _ <<<"$member"
  ! is_declared "$name" "$peer_url" || continue
  echo "remove ${name:-$id}"
  [[ $operation == apply ]] || continue
  for entry in "${declared[@]}"; do
    ETCDCTL_ENDPOINTS=${entry##* } etcdctl endpoint health &>/dev/null || wait_because "${entry%% *} is not healthy"
  done
  # etcd itself refuses a removal that would cost the quorum.
  reason=$(etcdctl member remove "$id" 2>&1) || wait_because "${reason##*$'\n'}"
done
