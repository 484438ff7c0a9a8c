#!/bin/bash
# Leader check: succeeds if this instance is the leader.
set -euo pipefail

[[ $(/bin/bash /usr/local/bin/marathon-health) =~ \"leader\":\ *\"([^\"]*):[0-9]+\" ]] &&
  [[ ${BASH_REMATCH[1]} == "$MARATHON_HOSTNAME" ]]
